/**
 * L7: directories of partitions that are gone leave the disk, `file.delete.delay.ms` after they were renamed, or after the
 * start that found them. Source: Kafka documentation, file.delete.delay.ms.
 */

import type { Obligation } from './obligation.ts'
import { WaitingTimes } from './waiting-time.ts'

export function leftoversGo(): Obligation {
  const waiting = new WaitingTimes()
  return {
    name: 'L7 leftovers go',
    source: 'Kafka documentation, file.delete.delay.ms',
    needsNoRoom: true,
    check(obliged) {
      for (const directory of obliged.disk().directories()) {
        if (!directory.endsWith('-delete')) continue
        const topic = directory.slice(0, directory.lastIndexOf('.'))
        const delayMs = Math.max(
          obliged.configOf(topic).fileDeleteDelayMs,
          obliged.setting('log.segment.delete.delay.ms'),
        )
        if (waiting.of(directory, true, obliged) <= delayMs * 1000 + obliged.slackUs) continue
        return obliged.broken(`${directory} is still on disk, but should have been deleted after ${delayMs} ms`, {
          partition: topic,
        })
      }
    },
  }
}
