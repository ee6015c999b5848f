import { type ConsumedRecord, contentBytes } from '../../../client/fetched-records.ts'
import { isRetry, reactionsTo } from '../../../protocol/client-reactions.ts'
import { ISOLATION_LEVEL } from '../../../protocol/constants.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import type { FetchedPosition } from '../../model/clients/consumer.ts'
import { checkEach, guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

export const fetchPositions = protocolRule('S52 consumers fetch from their positions', {
  statement:
    'A consumer fetches its assigned partitions where its last fetch ended, with the leader epoch of the last batch. It has one fetch per broker in flight, and continues its session.',
  source: 'KIP-227, KIP-320',
  AttemptSent(_, { client, attempt }) {
    const { name, consumer } = client
    const request = attempt.request('fetch') ?? attempt.request('listOffsets')
    if (consumer === undefined || request === undefined) return
    const { isolationLevel } = consumer.settings
    if ((request.isolationLevel === ISOLATION_LEVEL.read_committed) !== (isolationLevel === 'read_committed'))
      return `a ${attempt.api.name} request of ${name} is not ${isolationLevel}`
    const positions = consumer.positionsOf(attempt)
    return checkSession(client, attempt) ?? checkEach(positions, (one) => checkPosition(client, attempt, one))
  },
})

function checkSession({ name, consumer }: Client, attempt: Attempt): string | undefined {
  const { sessions, fetches, settings } = consumer!
  const request = attempt.request('fetch')
  if (request === undefined) return
  const what = `a fetch of ${name} from node ${attempt.broker}`
  if ([...fetches.keys()].some((other) => other !== attempt && other.broker === attempt.broker))
    return `${what} overlaps another`
  const { id = request.sessionId, epoch = settings.fetchSessions ? 0 : -1 } = sessions.get(attempt.broker) ?? {}
  if (request.sessionId === id && request.sessionEpoch === epoch) return
  return `${what} has epoch ${request.sessionEpoch} of session ${request.sessionId}; expected epoch ${epoch} of session ${id}`
}

function checkPosition(
  client: Client,
  attempt: Attempt,
  { name, offset, leaderEpoch, lastEpoch }: FetchedPosition,
): Outcome {
  const expected = client.consumer!.fetches.get(attempt)!.expected.get(name)
  const fetched = `${client.name} fetched ${name} at offset ${offset}`
  if (expected === undefined) return `${fetched}, but is not assigned to it`
  if (!expected.offsets.includes(offset)) return `${fetched}; expected ${expected.offsets.join(' or ') || 'a lookup'}`
  if (attempt.version < 12 || expected.lastEpoch === undefined) return true
  const isAssigned = expected.lastEpoch < 0 && expected.positionEpoch <= leaderEpoch
  const due = isAssigned ? expected.positionEpoch : expected.lastEpoch
  return lastEpoch === due || `${fetched} after leader epoch ${lastEpoch}; expected ${due}`
}

export const polls = guarantee('S52 a poll returns what was fetched', {
  statement:
    'A poll returns the fetched records at once, in order and up to its limits, without aborted ones. It reports a truncation or a lost position.',
  source: 'KIP-41, KIP-98, KIP-320',
  PollEnded(_, { client, outcome }) {
    if (outcome.kind === 'failed') return
    return outcome.records.length > 0 ? checkRecords(client, outcome.records) : checkEmpty(client)
  },
})

export const pollsFailForACause = guarantee('S52 polls fail for a cause', {
  statement: 'A poll reports only errors that its consumer has met, and none that a retry can resolve.',
  source: 'KIP-320',
  PollEnded: (_, { outcome }) => outcome.kind !== 'failed' || undefined,
  PartitionFailed(_, { client, topic, partition, failure: { error } }) {
    const read = client.consumer!.assignment.get(`${topic}-${partition}`)
    const code = read?.failure?.code
    const isRefused = code !== undefined && errorName(code) === error
    const isOfLookup = read?.isSeeking && (error === 'API_TIMED_OUT' || error === 'CLOSED' || client.mayReport(error))
    const hasCause = isRefused ? !reactionsTo('Fetch', code).every(isRetry) : isOfLookup || error.includes('AUTH')
    if (hasCause || read?.problem === error) return true
    return `${client.name} reported ${error} for ${topic}-${partition} without a cause`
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
