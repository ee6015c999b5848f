import { type ConsumedRecord, contentBytes } from '../../../client/fetched-records.ts'
import { errorName, isRetriable } from '../../../protocol/errors.ts'
import type { Client } from '../../model/clients/client.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

export const polls = guarantee('S52 a poll returns what was fetched', {
  statement:
    'A poll returns the fetched records at once, in order and up to its limits, without aborted ones. It reports a truncation or a lost position, but no error that a retry can resolve.',
  source: 'KIP-41, KIP-98, KIP-320',
  on: {
    PollEnded(_, { client, outcome }) {
      if (outcome.kind === 'failed') return
      return outcome.records.length > 0 ? checkRecords(client, outcome.records) : checkEmpty(client)
    },
    PartitionFailed(_, { client, topic, partition, failure: { error } }) {
      const read = client.consumer!.assignment.get(`${topic}-${partition}`)
      const code = read?.failure?.code
      const isRefused = code !== undefined && errorName(code) === error
      const hasCause = isRefused
        ? error === 'CORRUPT_MESSAGE' || !isRetriable(code)
        : read?.isSeeking || error.includes('AUTH')
      return (
        hasCause ||
        read?.problem === error ||
        `${client.name} reported ${error} for ${topic}-${partition} without a cause`
      )
    },
  },
})

function checkRecords({ name, consumer }: Client, records: readonly ConsumedRecord[]): Outcome {
  const { assignment, settings } = consumer!
  const counts = new Map<string, number>()
  let bytes = 0
  for (const record of records) {
    const partition = `${record.topic}-${record.partition}`
    const index = counts.get(partition) ?? 0
    const expected = assignment.get(partition)?.buffered[index]
    if (record.offset !== expected)
      return `a poll of ${name} returned offset ${record.offset} of ${partition}; expected ${expected ?? 'none'}`
    counts.set(partition, index + 1)
    bytes += contentBytes(record)
  }
  const fetched = [...assignment.values()].reduce((sum, { buffered }) => sum + buffered.length, 0)
  const count = Math.min(fetched, settings.maxPollRecords)
  const isFull = bytes >= settings.maxPollBytes && records.length < count
  return isFull || records.length === count || `a poll of ${name} returned ${records.length} records; expected ${count}`
}

function checkEmpty(client: Client): Outcome {
  const { assignment, poll } = client.consumer!
  const ms = elapsedMs(client, poll!.startedUs)
  const what = `a poll of ${client.name} returned nothing`
  if (ms < poll!.maxWaitMs && !poll!.isInterrupted) return `${what} after ${ms} of ${poll!.maxWaitMs} ms`
  return checkEach(assignment.values(), ({ name, buffered, problem }) => {
    if (buffered.length > 0) return `${what}, although it has fetched offset ${buffered[0]} of ${name}`
    return problem === undefined || `${what} instead of ${problem} for ${name}`
  })
}
