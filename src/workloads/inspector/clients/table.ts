/** The inspector's operations that use samsa's client. The simulator checks each call (`sim/invariants/clients`). */

import type { Inspect } from '../inspection.ts'
import { shareRecords } from './members.ts'
import { readRecords } from './reader.ts'
import { onScratchTopic } from './scratch-topic.ts'
import { writeRecords, writeTransactions } from './writer.ts'

export const clientCalls = {
  'scratch-records': onScratchTopic((scratch) => Promise.all([writeRecords(scratch), readRecords(scratch)])),
  'scratch-transactions': onScratchTopic((scratch) => Promise.all([writeTransactions(scratch), readRecords(scratch)])),
  'scratch-group': onScratchTopic((scratch) => Promise.all([writeRecords(scratch), shareRecords(scratch)])),
} satisfies Record<string, Inspect>
