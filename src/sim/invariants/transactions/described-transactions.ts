import { errorCode } from '../../../protocol/errors.ts'
import { TRANSACTION_STATUSES } from '../../../protocol/transaction-records.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { StoredState } from '../../model/transactions/stored-state.ts'
import type { Term } from '../../model/transactions/term.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode, checkEquals, firstViolation } from '../responses/codes.ts'
import { termsFor, unavailabilityCodes } from './availability.ts'
import { problemOf } from './problem.ts'

type Described = FactOf<'DescribeTransactionsResponse'>['body']['transactionStates'][number]
type Listing = FactOf<'ListTransactionsResponse'>

/** The patterns that mean the same in JavaScript and in RE2. Others are not checked. */
const PLAIN_PATTERN = /^([\w-]|\.\*?)*$/

export const describedTransactions = protocolRule('S31 described transactions', {
  statement:
    'DescribeTransactions and ListTransactions return committed states that the coordinator had while the request was pending, and omit no id that matches the filters.',
  source: 'KIP-664; KIP-994; KIP-1152',
  on: {
    DescribeTransactionsResponse: (_, fact, model) =>
      checkEach(fact.request.body.transactionalIds, (id) => {
        const described = fact.body.transactionStates.find(({ transactionalId }) => transactionalId === id)
        const outcome =
          described === undefined ? `DescribeTransactions omits ${id}` : checkDescribed(model, fact, described)
        return typeof outcome === 'string' ? problemOf(model, id, outcome) : outcome
      }),
    ListTransactionsResponse(_, fact, model) {
      const { node, request, body } = fact
      const terms = model.transactionCoordinators.termsSince(request.atUs).filter((term) => term.node.id === node)
      const refusals = codesIf({
        COORDINATOR_LOAD_IN_PROGRESS: terms.some(({ readyUs }) => readyUs >= request.atUs),
        INVALID_REGULAR_EXPRESSION: !PLAIN_PATTERN.test(request.body.transactionalIdPattern ?? ''),
      })
      if (refusals.includes(body.errorCode) || model.isDamaged) return undefined
      const known: readonly string[] = TRANSACTION_STATUSES
      const unknown = [...new Set(request.body.stateFilters)].filter((name) => !known.includes(name))
      const ids = new Set([
        ...terms.flatMap((term) => term.ids),
        ...body.transactionStates.map((one) => one.transactionalId),
      ])
      return firstViolation(
        checkCode('ListTransactions', body.errorCode, []),
        checkEquals('ListTransactions, as unknown states,', body.unknownStateFilters, [unknown]),
        checkEach(ids, (id) => checkListed(model, fact, id)),
      )
    },
  },
})

/** The committed states of an id since the request was sent. */
function statesOf(terms: readonly Term[], id: string, sinceUs: number): readonly (StoredState | undefined)[] {
  const versions = terms.flatMap((term) => (term.loadedUs < Infinity ? term.versionsSince(id, sinceUs) : []))
  return versions.filter(({ record }) => record?.committedUs !== Infinity).map(({ record }) => record?.state)
}

function checkDescribed(model: Model, fact: FactOf<'DescribeTransactionsResponse'>, described: Described): Outcome {
  const { transactionalId: id, errorCode: code, topics } = described
  const what = `DescribeTransactions for ${id}`
  if (id === '') return checkCode(what, code, [errorCode.INVALID_REQUEST])
  const terms = termsFor(model, fact, id)
  const states = statesOf(terms, id, fact.request.atUs)
  const refusals = [
    ...unavailabilityCodes(terms, fact),
    ...codesIf({ TRANSACTIONAL_ID_NOT_FOUND: states.includes(undefined) }),
  ]
  const stored = states.filter((state) => state !== undefined)
  if (code !== errorCode.NONE || stored.length === 0) {
    return refusals.includes(code) || checkCode(what, code, stored.length > 0 ? [] : refusals)
  }
  const { transactionState, producerId, producerEpoch, transactionTimeoutMs, transactionStartTimeMs } = described
  const names = topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`)).sort()
  return checkEquals(
    what,
    [transactionState, producerId, producerEpoch, transactionTimeoutMs, transactionStartTimeMs, names],
    stored.map((one) => [one.status, one.producerId, one.producerEpoch, one.timeoutMs, one.startMs, one.partitions]),
  )
}

function checkListed(model: Model, fact: Listing, id: string): Outcome {
  const { request, body } = fact
  const terms = termsFor(model, fact, id)
  const isCoordinator = !unavailabilityCodes(terms, fact).includes(errorCode.NOT_COORDINATOR)
  const alternatives = statesOf(terms, id, request.atUs).flatMap((state) =>
    state === undefined
      ? [[]]
      : mayMatch(model, fact, id, state).map((isListed) => (isListed ? [[state.producerId, state.status]] : [])),
  )
  const listed = body.transactionStates.filter(({ transactionalId }) => transactionalId === id)
  return checkEquals(
    `ListTransactions, for ${id},`,
    listed.map(({ producerId, transactionState }) => [producerId, transactionState]),
    [...(isCoordinator ? [] : [[]]), ...alternatives],
  )
}

/** Whether a state matches the filters. Returns both answers if that depends on the exact time or on RE2. */
function mayMatch(
  model: Model,
  { node: nodeId, request }: Listing,
  id: string,
  state: StoredState,
): readonly boolean[] {
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request.body
  const [node, pattern, durationMs] = [model.node(nodeId), transactionalIdPattern ?? '', Number(durationFilter)]
  if (stateFilters.length > 0 && !stateFilters.includes(state.status)) return [false]
  if (producerIdFilters.length > 0 && !producerIdFilters.includes(state.producerId)) return [false]
  if (!PLAIN_PATTERN.test(pattern)) return [false, true]
  if (pattern !== '' && !new RegExp(`^${pattern}$`).test(id)) return [false]
  if (durationMs < 0) return [true]
  if (node.quietSinceUs(['clock']) >= request.atUs) return [false, true]
  const ageMs = node.wallMs - state.startMs
  return [ageMs - (2 * (model.nowUs - request.atUs)) / 1000 - 1 > durationMs, ageMs > durationMs]
}
