/**
 * L7: records do not stay unflushed for longer than `flush.ms`, nor are more of them unflushed than `flush.messages`. A power
 * loss takes no more than its topic allows. Source: Kafka documentation, flush.ms and flush.messages.
 */

import type { Obligation } from './obligation.ts'
import { WaitingTimes } from './waiting-time.ts'

/** Longer ones say "never". */
const FLUSH_MS_MAX = 600_000

export function recordsAreFlushed(): Obligation {
  const waiting = new WaitingTimes()
  return {
    name: 'L7 records are flushed',
    source: 'Kafka documentation, flush.ms and flush.messages',
    check(obliged) {
      for (const { name, topicId, endOffset, flushedEnd } of obliged.ghost.partitions.values()) {
        if (topicId === undefined) continue
        const { flushMs, flushMessages } = obliged.configOf(name)
        const where = { partition: name, offset: flushedEnd }
        // The flushed end is what names the wait: a flush of some of them begins a new one.
        const late = waiting.of(`${topicId}/${name}/${flushedEnd}`, endOffset > flushedEnd, obliged)
        const told = `${name} is flushed only up to ${flushedEnd} and ends at ${endOffset}`
        if (flushMs <= FLUSH_MS_MAX && late > flushMs * 1000 + obliged.slackUs) {
          return obliged.broken(`${told}, although flush.ms is ${flushMs}`, where)
        }
        const isMuch = endOffset - flushedEnd >= flushMessages
        if (waiting.of(`${topicId}/${name}/${flushedEnd}/many`, isMuch, obliged) > obliged.slackUs) {
          return obliged.broken(`${told}, although flush.messages is ${flushMessages}`, where)
        }
      }
    },
  }
}
