import { apis } from '../../../protocol/apis.ts'
import { errorName, impliesStaleMetadata } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import type { FetchedPosition } from '../../model/clients/consumer.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { ROUNDING_MS } from './timing.ts'

/** For each client, the first error since its last Metadata request which showed that a leader may have moved. */
type Doubts = Map<Client, { readonly atUs: number; readonly error: string }>

export const clientsFollowLeaders = protocolRule<Doubts>('S50 clients follow the leaders', {
  statement:
    'A client writes to and reads from the newest leader that it has learned of, or reads from the follower that this leader names. It refreshes its metadata if a leader fails, or if it is too old.',
  source: 'KIP-320, KIP-392, KIP-951',
  initial: () => new Map(),
  on: {
    AttemptSent(_, { client, attempt }) {
      const { name, leaders, producer, consumer } = client
      if (consumer) return checkEach(consumer.positionsOf(attempt), (position) => checkFetch(client, attempt, position))
      return checkEach(producer?.batches ?? [], ({ topic, partition }) => {
        const leader = leaders.of(topic, partition)?.leaderId
        return (
          leader === attempt.broker ||
          `${name} wrote ${topic}-${partition} at node ${attempt.broker}, but knows that node ${leader} leads`
        )
      })
    },
    AttemptEnded(doubts, { client, attempt }) {
      const { api, codes, error } = attempt
      if (api === apis.metadata) doubts.delete(client)
      // A consumer ignores the errors of partitions that it has moved on from.
      const stale = api === apis.produce ? codes.find(impliesStaleMetadata) : undefined
      const reason = error?.code ?? (stale === undefined ? undefined : errorName(stale))
      const isToLeader = api === (client.producer ? apis.produce : client.consumer && apis.fetch)
      if (isToLeader && reason && !doubts.has(client)) doubts.set(client, { atUs: client.nowUs, error: reason })
    },
    PollEnded(_, { client }) {
      const { consumer, settings, refreshedUs, name } = client
      // A poll notices the age when it starts, and the refresh may have to back off.
      const wasOld = consumer!.waitingSinceUs - refreshedUs > settings.metadataMaxAgeMs * 1000
      if (!wasOld || client.isClosed || isRefreshing(client)) return
      return (
        client.ranForMs(consumer!.waitingSinceUs) <= settings.retryBackoffMaxMs + ROUNDING_MS ||
        `${name} polls with metadata that is older than its metadataMaxAgeMs`
      )
    },
    ClientTick(doubts, { client }) {
      const doubt = doubts.get(client)
      if (doubt === undefined || client.isClosed || isRefreshing(client)) return
      const ms = client.ranForMs(doubt.atUs)
      return (
        ms <= client.settings.retryBackoffMaxMs + ROUNDING_MS ||
        `${client.name} has not refreshed its metadata ${ms} ms after ${doubt.error}`
      )
    },
  },
})

function isRefreshing({ attempts }: Client): boolean {
  return [...attempts].some(({ api }) => api === apis.metadata)
}

function checkFetch(client: Client, attempt: Attempt, { name, leaderEpoch }: FetchedPosition): Outcome {
  const read = client.consumer!.assignment.get(name)
  const known = read && client.leaders.of(read.topic, read.partition)
  // What it has learned while the fetch waited for a connection comes too late.
  if (known === undefined || attempt.startedUs < client.nowUs) return
  const fetched = `${client.name} fetched ${name} from node ${attempt.broker} in leader epoch ${leaderEpoch}`
  const isCurrent = leaderEpoch === known.leaderEpoch && [known.leaderId, read!.readReplica].includes(attempt.broker)
  // A Fetch response may have named a newer leader.
  return (
    isCurrent ||
    leaderEpoch > known.leaderEpoch ||
    `${fetched}, but knows that node ${known.leaderId} leads in epoch ${known.leaderEpoch}`
  )
}
