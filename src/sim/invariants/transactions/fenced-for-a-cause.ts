import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { Model } from '../../model/model.ts'
import { addCommands, BATCHED_SINCE } from '../../model/transactions/commands.ts'
import { EPOCH_MAX } from '../../model/transactions/specification.ts'
import { type ProducerIdentity, producerOf, type StoredState } from '../../model/transactions/stored-state.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { termsFor } from './availability.ts'
import { problemOf } from './problem.ts'

/** The errors which tell a producer that it has lost its transactional id. */
const fencingCodes: readonly number[] = [
  errorCode.PRODUCER_FENCED,
  errorCode.INVALID_PRODUCER_EPOCH,
  errorCode.INVALID_PRODUCER_ID_MAPPING,
]

/** The producer id and epoch that EndTxn has last returned on each connection. */
type Grants = Map<number, string>

type Sender = ProducerIdentity & { readonly transactionalId: string | null }

/**
 * It does not use the responses of the specification, so it also holds where that and the broker share a mistake. S12 checks that
 * every stored change of the producer has a cause.
 */
export const fencedForACause = protocolRule<Grants>('S15 producers are fenced for a cause', {
  statement:
    'A coordinator does not fence the producer that has the latest id and epoch. A producer loses them only to a successor, a timeout, the expiry of its transactional id, or its own request for the next epoch.',
  source: 'KIP-98; KIP-588; KIP-890',
  initial: () => new Map(),
  on: {
    InitProducerIdResponse: (grants, fact, model) =>
      check({ grants, model }, fact, fact.request.body, fact.body.errorCode),
    AddOffsetsToTxnResponse: (grants, fact, model) =>
      check({ grants, model }, fact, fact.request.body, fact.body.errorCode),
    EndTxnResponse(grants, fact, model) {
      const { body, request } = fact
      if (body.errorCode === errorCode.NONE) grants.set(request.connection, producerOf(body))
      return check({ grants, model }, fact, request.body, body.errorCode)
    },
    AddPartitionsToTxnResponse(grants, fact, model) {
      const { body, request } = fact
      return checkEach(addCommands(request.version, request.body).entries(), ([at, command]) => {
        const topics =
          request.version < BATCHED_SINCE ? body.resultsByTopicV3AndBelow : body.resultsByTransaction[at]?.topicResults
        return check(
          { grants, model },
          fact,
          command,
          topics?.[0]?.resultsByPartition[0]?.partitionErrorCode ?? errorCode.NONE,
        )
      })
    },
  },
})

function check(
  { grants, model }: { readonly grants: Grants; readonly model: Model },
  fact: OnWire,
  sender: Sender,
  code: number,
): Outcome {
  const { transactionalId: id } = sender
  if (id === null || !fencingCodes.includes(code)) return undefined
  const { api, version, atUs, connection } = fact.request
  const states = termsFor(model, fact, id).flatMap((term) =>
    term.versionsSince(id, atUs).map(({ record }) => record?.state),
  )
  if (states.length === 0) return undefined
  const isOwner = states.map((state) => ownerOf(state) === producerOf(sender))
  // A connection's requests are handled in order, so one that was sent behind EndTxn cannot have met an earlier state.
  const first = grants.get(connection) === producerOf(sender) ? Math.max(0, isOwner.indexOf(true)) : 0
  if (isOwner.includes(false, first)) return true
  const fenced = `${model.node(fact.node).name} responded to ${api.name} v${version} of ${producerOf(sender)} with ${errorName(code)}`
  return problemOf(
    model,
    id,
    `${fenced}, but it has no successor and has not timed out: ${id} was ${states.at(-1)?.status}`,
    'producer',
  )
}

/** The producer that may begin the next transaction. It receives a new id before the state has it as its own. */
function ownerOf(state: StoredState | undefined): string | undefined {
  if (state === undefined) return undefined
  if (state.nextProducerId >= 0) return producerOf({ producerId: state.nextProducerId, producerEpoch: 0 })
  return state.producerEpoch > EPOCH_MAX ? undefined : producerOf(state)
}
