/**
 * ListTransactions (key 66), versions 0 to 2: the transactional ids that this broker coordinates, filtered by state and producer id
 * (KIP-664), by the age of the last transaction (KIP-994), and by a pattern in RE2's syntax (KIP-1152).
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type {
  ListTransactionsRequest,
  ListTransactionsResponseInput,
} from '../../protocol/messages/66-list-transactions.ts'
import { nearestSafeInteger } from '../../protocol/schema.ts'
import { TRANSACTION_STATUSES } from '../../protocol/transaction-records.ts'
import { matcherOf } from '../delayed/matching.ts'
import { inSlices } from '../delayed/slices.ts'
import type { TransactionState } from '../transactions/transaction-state.ts'
import { handler } from './services.ts'

type Listed = ListTransactionsResponseInput['transactionStates'][number]

const needs = { perResource: ['TransactionalId:Describe'] } as const

export const handleListTransactions = handler(
  apis.listTransactions,
  needs,
  ({ transactions, world }, { access }, request, answer) => {
    const refuse = (code: ErrorCode): void =>
      answer({ errorCode: code, unknownStateFilters: [], transactionStates: [] })
    const shards = transactions.shards()
    if (typeof shards === 'number') return refuse(shards)
    const known: readonly string[] = TRANSACTION_STATUSES
    const unknownStateFilters = [...new Set(request.stateFilters)].filter((name) => !known.includes(name))
    const respond = (transactionStates: readonly Listed[]): void =>
      answer({ errorCode: errorCode.NONE, unknownStateFilters, transactionStates })
    const isWanted = filterOf(request, world.clock.wallMs())
    const listed: Listed[] = []
    for (const { states } of shards) {
      for (const [transactionalId, state] of states) {
        if (isWanted(state) && access.allowsQuietly('TransactionalId:Describe', transactionalId))
          listed.push({ transactionalId, producerId: state.producerId, transactionState: state.status })
      }
    }
    const text = request.transactionalIdPattern ?? ''
    if (text === '') return respond(listed)
    const matching = matcherOf(text, world.patterns)?.(listed, ({ transactionalId }) => transactionalId)
    if (matching === undefined) return refuse(errorCode.INVALID_REGULAR_EXPRESSION)
    inSlices({ clock: world.clock, stepsMax: 1 }, matching, respond)
  },
)

function filterOf(request: ListTransactionsRequest, nowMs: number): (state: TransactionState) => boolean {
  const statuses = new Set(request.stateFilters)
  const producerIds = new Set(request.producerIdFilters)
  const durationMs = nearestSafeInteger(request.durationFilter)
  return ({ status, producerId, startMs }) =>
    (statuses.size === 0 || statuses.has(status)) &&
    (producerIds.size === 0 || producerIds.has(producerId)) &&
    (durationMs < 0 || nowMs - startMs > durationMs)
}
