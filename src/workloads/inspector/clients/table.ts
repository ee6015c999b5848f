/** The inspector's operations that use samsa's client. The simulator checks each call (`sim/invariants/clients`). */

import { sleep } from '../../../world/sleep.ts'
import type { Inspect } from '../inspection.ts'
import { type AdminCall, administer, groupCalls, topicCalls, transactionCalls } from './admin-calls.ts'
import { formerMishaps } from './former-mishaps.ts'
import { shareRecords } from './members.ts'
import { kafkaMishaps } from './mishaps.ts'
import { readRecords } from './reader.ts'
import { onScratchTopic, type ScratchTopic } from './scratch-topic.ts'
import { takeRecords } from './share-consumer.ts'
import { writeRecords, writeRefusedTransactions, writeTransactions } from './writer.ts'

type Use = (scratch: ScratchTopic) => unknown

const ofTopics: readonly Use[] = [
  ({ client, topic }) => client.describeTopicConfigs([topic]),
  ({ client, topic }) => client.describeTopics([topic]),
  ({ client, partitions }) => client.offsets(partitions, 'latest'),
  ({ client, partitions }) => client.describeProducers(partitions[0]!),
]
const ofTransactions: readonly Use[] = [
  ({ client }) => client.transactions(),
  ({ client, topic }) => client.describeTransaction(topic),
]
const ofGroups: readonly Use[] = [
  ({ client }) => client.groups(),
  ({ client, topic }) => client.describeGroup(`${topic}-readers`),
  ({ client, topic }) => client.deleteGroup(`${topic}-readers`),
]

const together =
  (...uses: readonly Use[]) =>
  (scratch: ScratchTopic) =>
    Promise.all(uses.map((use) => use(scratch)))
const records = together(writeRecords, readRecords)
const transactions = together(writeTransactions, readRecords)
const group = together(writeRecords, shareRecords)

/** The same use on an unreliable network, with two of these admin calls beside it. The client may be closed in the middle. */
function unreliable(use: Use, calls: readonly Use[]): Inspect {
  const callTwice: Use = async (scratch) => {
    const { world, dice, client } = scratch
    for (let count = 2; count > 0; count--) {
      await sleep(world, dice.below(300))
      await dice.pick(calls)(scratch)
    }
    if (dice.oneIn(5)) client.close()
  }
  return onScratchTopic(together(use, callTwice), formerMishaps)
}

/** The same use with the errors that Kafka returns for each API, and with admin calls of these kinds beside it. */
function refused(use: Use, calls: readonly AdminCall[]): Inspect {
  return onScratchTopic(
    together(use, (scratch) => administer(scratch, calls)),
    kafkaMishaps,
  )
}

export const clientCalls = {
  'scratch-records': onScratchTopic(records),
  'scratch-transactions': onScratchTopic(transactions),
  'scratch-group': onScratchTopic(group),
  'scratch-records-unreliable': unreliable(records, ofTopics),
  'scratch-transactions-unreliable': unreliable(transactions, ofTransactions),
  'scratch-group-unreliable': unreliable(group, ofGroups),
  'scratch-records-refused': refused(records, topicCalls),
  'scratch-transactions-refused': refused(writeRefusedTransactions, transactionCalls),
  'scratch-offsets-refused': refused((scratch) => writeRefusedTransactions(scratch, true), groupCalls),
  'scratch-group-refused': refused(group, groupCalls),
  'scratch-queue-refused': refused(together(writeRecords, takeRecords), groupCalls),
} satisfies Record<string, Inspect>
