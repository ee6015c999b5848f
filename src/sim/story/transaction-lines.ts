/** Describes the decisions of transaction coordinators, and the responses that transactional producers receive. */

import { errorCode, errorName } from '../../protocol/errors.ts'
import type { OnWire } from '../facts/facts.ts'
import type { Model } from '../model/model.ts'
import { addCommands, VERSION_2_SINCE } from '../model/transactions/commands.ts'
import type { Transition } from '../model/transactions/facts.ts'
import { describeState, type ProducerIdentity, producerOf } from '../model/transactions/stored-state.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'

const CAUSES: Partial<Record<Transition['cause'], string>> = {
  init: ', for InitProducerId',
  timeout: ', after its timeout',
}

/** A request that has waited this long is described as late. */
const LATE_US = 1_000_000

export const transactionLines: Narration = {
  TransactionStateWritten: ({ term, record: { transactionalId, state, offset }, causes }) => ({
    what:
      state === undefined
        ? `deletes the transactional id ${transactionalId}`
        : `stores ${transactionalId} as ${describeState(state)}${(causes[0] && CAUSES[causes[0].cause]) ?? ''}`,
    kind: 'decision',
    partition: term.replica.name,
    offsets: [offset, offset + 1],
    transactionalId,
  }),
}

/** Each clause follows `responds to <client>:`. */
export const transactionResponseLines: Narration = {
  InitProducerIdResponse: ({
    request: {
      body: { transactionalId },
    },
    body,
  }) => {
    if (transactionalId === null) return undefined
    const isGranted = body.errorCode === errorCode.NONE
    const what = `InitProducerId for ${transactionalId}: ${isGranted ? producerOf(body) : errorName(body.errorCode)}`
    return { what, transactionalId, ...(isGranted && { kind: 'decision' }) }
  },
  AddPartitionsToTxnResponse: ({ request, body }) => {
    const [command] = addCommands(request.version, request.body)
    const results = body.resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) => resultsByPartition)
    return command && refusalOf('AddPartitionsToTxn', command, results[0]?.partitionErrorCode ?? errorCode.NONE)
  },
  AddOffsetsToTxnResponse: ({ request, body }) => refusalOf('AddOffsetsToTxn', request.body, body.errorCode),
  EndTxnResponse: (fact, model) => {
    const { request, body } = fact
    const { transactionalId, committed } = request.body
    const next = request.version >= VERSION_2_SINCE.endTxn ? `, and it continues as ${producerOf(body)}` : ''
    const result = body.errorCode === errorCode.NONE ? `succeeds${next}` : `fails with ${errorName(body.errorCode)}`
    const what = `the ${committed ? 'commit' : 'abort'} of ${producerOf(request.body)}${delayOf(fact, model)} ${result}`
    return { what, kind: 'decision', transactionalId }
  },
}

/** The stored state already shows the partitions that were added. */
function refusalOf(
  api: string,
  producer: ProducerIdentity & { readonly transactionalId: string },
  code: number,
): Line | undefined {
  if (code === errorCode.NONE) return undefined
  return {
    what: `${api} of ${producerOf(producer)} fails with ${errorName(code)}`,
    transactionalId: producer.transactionalId,
  }
}

function delayOf({ request }: OnWire, { nowUs }: Model): string {
  return nowUs - request.atUs < LATE_US ? '' : `, sent ${Math.round((nowUs - request.atUs) / 1000)} ms ago,`
}
