import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { VERSION_2_SINCE } from '../../model/transactions/commands.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { problemOf } from './problem.ts'

interface State {
  /** For each producer and epoch that a client has received, the one that it had before, or undefined for a new instance. */
  readonly predecessors: Map<string, string | undefined>
  /** The transactional id, or null, for which each producer id was given out. */
  readonly owners: Map<number, string | null>
}

export const fencing = guarantee<State>('S15 fencing', {
  statement:
    'A producer id belongs to one transactional id, and each of its epochs to one client. A partition accepts no marker from an older coordinator than that of the last one.',
  source: 'KIP-98; KIP-360; KIP-588; KAFKA-9144',
  initial: () => ({ predecessors: new Map(), owners: new Map() }),
  on: {
    InitProducerIdResponse: checkGrant,
    EndTxnResponse: (state, fact, model) =>
      fact.request.version >= VERSION_2_SINCE.endTxn ? checkGrant(state, fact, model) : undefined,
    BatchAppended(_, { replica, batch: { header, bytes } }) {
      if (!header.isControl || replica.role !== 'leader') return undefined
      const producer = replica.producers.get(header.producerId)
      const last = producer?.markers.at(-1)
      const marker = last && readEndTxnMarker(bytes, 0)
      if (last === undefined || marker === undefined || producer!.mayBeForgotten) return undefined
      // The broker forgets a marker with its producer, and may not find it again when it reads the log.
      if (last.header.lastOffset < Math.max(producer!.expiredEnd, replica.startOffset) || replica.wasCleaned)
        return undefined
      if (marker.coordinatorEpoch >= last.coordinatorEpoch) return true
      const accepted = `${replica.name} accepted a marker of ${producerOf(header)} from coordinator epoch ${marker.coordinatorEpoch}`
      return {
        message: `${accepted} after one from epoch ${last.coordinatorEpoch}`,
        offset: header.baseOffset,
        about: 'coordinator',
      }
    },
  },
})

/** The retries of a request receive the same epoch. They all name the one before it. */
function checkGrant(
  { predecessors, owners }: State,
  { request, body }: FactOf<'InitProducerIdResponse' | 'EndTxnResponse'>,
  model: Model,
): Outcome {
  const { transactionalId: id, producerId: sentId } = request.body
  if (body.errorCode !== errorCode.NONE || model.isDamaged) return undefined
  const owner = owners.get(body.producerId)
  owners.set(body.producerId, id)
  if (owner !== undefined && owner !== id) {
    return `producer id ${body.producerId} was given to both ${owner ?? 'an idempotent producer'} and ${id ?? 'an idempotent producer'}`
  }
  if (id === null || !model.transactions.isConsistent(id)) return undefined
  const [granted, predecessor] = [producerOf(body), sentId < 0 ? undefined : producerOf(request.body)]
  const isShared = predecessors.has(granted) && (predecessor === undefined || predecessors.get(granted) !== predecessor)
  predecessors.set(granted, predecessor)
  return (
    !isShared || problemOf(model, id, `two clients of the transactional id ${id} have become ${granted}`, 'producer')
  )
}
