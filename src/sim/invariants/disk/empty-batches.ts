import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { epochStartsIn } from '../../facts/batch.ts'
import { segmentsOn } from '../../facts/log-files.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck } from '../invariant.ts'

/** A producer has at most this many batches in flight. */
const RETRIED_BATCHES = 5

interface Cleaning {
  /** The log end when the latest cleaning began. */
  logEnd: number
  /** A crash can move the start offset back, but does not restore what was removed below it. */
  highestStart: number
}

export const emptyBatches = innerCheck<Map<Replica, Cleaning>>('S19 compaction keeps the right empty batches', {
  statement:
    'The cleaner keeps the header of the first batch of each leader epoch. It keeps another batch without records only at the end of a segment, or among the last five of a producer.',
  source: 'KIP-98; KIP-101',
  scope: 'node',
  initial: () => new Map(),
  on: {
    LogStartMoved(cleanings, { replica, startOffset }) {
      const cleaning = cleaningOf(cleanings, replica)
      cleaning.highestStart = Math.max(cleaning.highestStart, startOffset)
    },
    CleaningBegun(cleanings, { replica }) {
      const cleaning = cleaningOf(cleanings, replica)
      cleaning.logEnd = replica.endOffset
      cleaning.highestStart = Math.max(cleaning.highestStart, replica.startOffset)
    },
    LogCleaned(cleanings, { replica, endOffset }) {
      const { logEnd, highestStart } = cleaningOf(cleanings, replica)
      const segments = segmentsOn(replica.node.disk(), replica.name)
      const left = new Set(segments.flatMap(({ batches }) => batches.map(({ header }) => header.baseOffset)))
      const epochStarts = epochStartsIn(replica.batches)
      for (const [epoch, offset] of epochStarts) {
        if (epoch > 0 && offset > highestStart && offset < endOffset && !left.has(offset))
          return { message: `${replica.name} has lost the first batch of leader epoch ${epoch}, at ${offset}`, offset }
      }
      const inner = segments.flatMap(({ batches }) => batches.slice(0, -1))
      return checkEach(inner, ({ header }) => {
        const { baseOffset: offset, recordCount, isControl } = header
        if (recordCount > 0 || isControl || offset <= highestStart || offset >= endOffset) return undefined
        if (epochStarts.get(header.leaderEpoch) === offset || mayBeRetried(replica, header, logEnd)) return true
        return {
          message: `${replica.name} is cleaned, but keeps the empty batch at ${offset} without a reason`,
          offset,
        }
      })
    },
  },
})

function cleaningOf(cleanings: Map<Replica, Cleaning>, replica: Replica): Cleaning {
  const cleaning = cleanings.get(replica) ?? { logEnd: 0, highestStart: -1 }
  cleanings.set(replica, cleaning)
  return cleaning
}

function mayBeRetried({ producers }: Replica, { producerId, baseOffset }: BatchHeader, logEnd: number): boolean {
  const later = producers
    .get(producerId)
    ?.headers.filter((one) => one.baseOffset > baseOffset && one.lastOffset < logEnd)
  return later !== undefined && later.length < RETRIED_BATCHES
}
