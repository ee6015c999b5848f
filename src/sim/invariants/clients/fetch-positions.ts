import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import type { FetchedPosition } from '../../model/clients/consumer.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'

export const fetchPositions = protocolRule('S52 consumers fetch from their positions', {
  statement:
    'A consumer fetches its assigned partitions where its last fetch ended, with the leader epoch of the last batch. It has one fetch per broker in flight, and continues its session.',
  source: 'KIP-227, KIP-320',
  on: {
    AttemptSent(_, { client, attempt }) {
      const { name, consumer } = client
      const request = attempt.request('fetch') ?? attempt.request('listOffsets')
      if (consumer === undefined || request === undefined) return
      const { isolationLevel } = consumer.settings
      if ((request.isolationLevel === 1) !== (isolationLevel === 'read_committed'))
        return `a ${attempt.api.name} request of ${name} is not ${isolationLevel}`
      return (
        checkSession(client, attempt) ??
        checkEach(consumer.positionsOf(attempt), (position) => checkPosition(client, attempt, position))
      )
    },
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

function checkPosition(client: Client, attempt: Attempt, { name, offset, lastEpoch }: FetchedPosition): Outcome {
  const expected = client.consumer!.fetches.get(attempt)!.expected.get(name)
  const fetched = `${client.name} fetched ${name} at offset ${offset}`
  if (expected === undefined) return `${fetched}, but is not assigned to it`
  if (!expected.offsets.includes(offset)) return `${fetched}; expected ${expected.offsets.join(' or ') || 'a lookup'}`
  const hasEpoch = attempt.version >= 12 && expected.lastEpoch !== undefined
  return (
    !hasEpoch ||
    lastEpoch === expected.lastEpoch ||
    `${fetched} after leader epoch ${lastEpoch}; expected ${expected.lastEpoch}`
  )
}
