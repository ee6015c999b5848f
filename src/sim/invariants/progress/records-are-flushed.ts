import { checkEach, type Invariant } from '../invariant.ts'
import { Waits } from './waits.ts'

export const recordsAreFlushed: Invariant<Waits> = {
  name: 'L7 records are flushed',
  statement: 'A log is flushed when its records have waited for flush.ms, or when flush.messages of them are waiting.',
  source: 'Kafka documentation, flush.ms and flush.messages',
  kind: 'liveness',
  scope: 'node',
  initial: () => new Waits(),
  on: {
    LogTruncated: (waits) => waits.clear(),
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      return checkEach(node.replicas.values(), (replica) => {
        const { name: partition, log, endOffset, flushedEnd: offset } = replica
        if (log === undefined || endOffset <= offset) return undefined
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
}
