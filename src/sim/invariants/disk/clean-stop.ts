import type { DiskView } from '../../facts/disk-view.ts'
import { partitionsOn, segmentsOn } from '../../facts/log-files.ts'
import { checkEach, type Invariant, type Outcome } from '../invariant.ts'
import { lastIndexedTimestamp } from './derived-files.ts'

const MARKER = '.kafka_cleanshutdown'

export const cleanStop: Invariant<{ closingUs: number }> = {
  name: 'S20 clean stop',
  statement:
    'Unless its disk is full, a broker that stops leaves the clean shutdown marker, no open file, and time indexes that end with the largest timestamp of their segment. The next start skips recovery.',
  source: "Kafka's LogManager.shutdown and LogSegment.close; KIP-33",
  scope: 'node',
  initial: () => ({ closingUs: 0 }),
  on: {
    BrokerStarting(_, { node, clean }, model) {
      if (clean || model.node(node).disk().read('', MARKER) === undefined) return undefined
      return 'the broker recovers its logs, although it has found a clean shutdown marker'
    },
    LogsClosing: (state, _, { nowUs }) => void Object.assign(state, { closingUs: nowUs }),
    BrokerStopped({ closingUs }, fact, model) {
      const node = model.node(fact.node)
      if (node.quietSinceUs(['space']) >= closingUs) return undefined
      const disk = node.disk()
      if (disk.read('', MARKER) === undefined) return 'the broker has stopped without a clean shutdown marker'
      const [open] = disk.openFiles()
      if (open !== undefined) return `the broker has stopped, but ${open} is still open`
      return node.hadFullDisk || checkEach(partitionsOn(disk), (partition) => checkTimeIndexes(disk, partition))
    },
  },
}

/** Kafka takes a segment's largest timestamp, and so its age, from the last entry. */
function checkTimeIndexes(disk: DiskView, partition: string): Outcome {
  return checkEach(segmentsOn(disk, partition), ({ baseOffset: offset, batches }) => {
    const largest = batches.reduce((max, { header }) => Math.max(max, header.maxTimestamp), -1)
    const indexed = lastIndexedTimestamp(disk, partition, offset)
    if (indexed === largest) return true
    const message = `${partition}: the time index of segment ${offset} ends with ${indexed}, but its largest timestamp is ${largest}`
    return { message, partition, offset }
  })
}
