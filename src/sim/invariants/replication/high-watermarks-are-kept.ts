import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { innerCheck } from '../invariant.ts'
import { byReplica } from './followers.ts'

interface Memory {
  /** The high watermark that each replica's checkpoint must have reached. */
  readonly durable: WeakMap<Replica, number>
  /** The high watermarks of a node's replicas at one time. */
  readonly samples: Map<number, { readonly atUs: number; readonly offsets: ReadonlyMap<Replica, number> }>
}

export const highWatermarksAreKept = innerCheck<Memory>('S9 high watermarks are checkpointed', {
  statement:
    'A restarted replica has the high watermark that it had at a clean shutdown, or else one checkpoint interval before the crash.',
  source: 'Kafka documentation, replica.high.watermark.checkpoint.interval.ms',
  initial: () => ({ durable: new WeakMap(), samples: new Map() }),
  on: {
    NodeTick: (memory, { node: id }, model) => {
      const [node, sample] = [model.node(id), memory.samples.get(id)]
      const intervalUs = node.setting('replica.high.watermark.checkpoint.interval.ms') * 1000
      if (
        sample !== undefined &&
        !node.hasWaited(Math.max(sample.atUs, node.quietSinceUs()), intervalUs + node.slackUs)
      )
        return undefined
      confirm(memory, id)
      return takeSample(memory, node, model)
    },
    BrokerStopping: (memory, { node }, model) => takeSample(memory, model.node(node), model),
    ProcessEnded: (memory, { node, how }, model) => {
      const isWritten =
        how === 'clean' && model.node(node).quietSinceUs(['disk', 'space']) <= (memory.samples.get(node)?.atUs ?? 0)
      if (isWritten) confirm(memory, node)
      return void memory.samples.delete(node)
    },
    LogTruncated: (memory, { replica }) => forget(memory, replica),
    LogBegunAnew: (memory, { replica }) => forget(memory, replica),
    // A crash may have taken records below the checkpoint, and later records at their offsets do not inherit it.
    LogLoaded: ({ durable }, { replica, endOffset }) =>
      void durable.set(replica, Math.min(durable.get(replica) ?? 0, endOffset)),
    LogMissing: ({ durable }, { replica }) => void durable.delete(replica),
    ReplicaRoleChanged: ({ durable }, { replica, role, highWatermark }) => {
      const expected = Math.min(durable.get(replica) ?? 0, replica.endOffset)
      if (replica.role !== 'none' || role === 'none' || expected === 0) return undefined
      const what = `starts ${replica.name} with the high watermark ${highWatermark}, but must have checkpointed ${expected}`
      return highWatermark >= expected || byReplica(replica, what, highWatermark)
    },
  },
})

function takeSample({ samples }: Memory, { id, replicas }: Node, { nowUs }: Model): undefined {
  const live = [...replicas.values()].filter(({ role }) => role !== 'none')
  samples.set(id, { atUs: nowUs, offsets: new Map(live.map((replica) => [replica, replica.highWatermark])) })
}

function confirm({ durable, samples }: Memory, node: number): void {
  for (const [replica, offset] of samples.get(node)?.offsets ?? []) durable.set(replica, offset)
}

function forget({ durable, samples }: Memory, replica: Replica): undefined {
  durable.delete(replica)
  if (samples.get(replica.node.id)?.offsets.has(replica)) samples.delete(replica.node.id)
}
