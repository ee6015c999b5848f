import { RECOVERY_POINTS } from '../../../broker/log/directory/file-names.ts'
import { offsetCheckpointOn } from '../../facts/log-files.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'
import { Waits } from './waits.ts'

export const recordsAreFlushed = innerCheck<Waits>('L7 records are flushed', {
  statement:
    'A log is flushed when its records have waited for flush.ms, or when flush.messages of them are waiting. Its recovery point is checkpointed periodically.',
  source: 'Kafka documentation, flush.ms, flush.messages and log.flush.offset.checkpoint.interval.ms',
  scope: 'node',
  initial: () => new Waits(),
  on: {
    LogTruncated: (waits) => waits.clear(),
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, log, endOffset, flushedEnd: offset } = replica
        if (log === undefined) return undefined
        const late = checkRecoveryPoint(waits, model, replica, log.key)
        if (late !== undefined || endOffset <= offset) return late
        const { flushMs, flushMessages } = replica.config
        const isMany = endOffset - offset >= flushMessages
        if (!isMany && flushMs === Number.MAX_SAFE_INTEGER) return undefined
        // A flush of some records starts a new wait, and so does a change of the limits.
        const waitedUs = waits.measure(model, node, `${log.key}/${offset}/${flushMs}/${isMany && flushMessages}`)
        if (waitedUs <= (isMany ? 0 : flushMs * 1000) + node.slackUs) return true
        const limit = isMany ? `flush.messages is ${flushMessages}` : `flush.ms is ${flushMs}`
        return {
          message: `${partition} is flushed only up to ${offset} and ends at ${endOffset}, although ${limit}`,
          partition,
          offset,
        }
      })
    },
  },
})

/** A flush that reaches into the active segment has synced all earlier ones, so a restart need not recover those. */
function checkRecoveryPoint(waits: Waits, model: Model, replica: Replica, key: string): Outcome {
  const { name: partition, node, role, activeBase, flushedEnd } = replica
  if (role === 'none' || activeBase === 0 || flushedEnd <= activeBase) return undefined
  const offset = offsetCheckpointOn(node.disk(), RECOVERY_POINTS).get(partition) ?? 0
  if (offset >= activeBase) return undefined
  const intervalUs = node.setting('log.flush.offset.checkpoint.interval.ms') * 1000
  if (waits.measure(model, node, `${key}/checkpoint/${offset}`) <= intervalUs + node.slackUs) return undefined
  const message = `${partition} is flushed up to ${flushedEnd}, but its checkpointed recovery point is still ${offset}`
  return { message, partition, offset }
}
