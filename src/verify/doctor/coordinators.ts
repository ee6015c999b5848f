/**
 * Finds the partitions of internal topics that have a leader, but whose groups, transactions or share state are not served. That
 * happens if the leader cannot load its log, which the metadata does not show. It only describes ids that do not exist.
 */

import { setTimeout as delay } from 'node:timers/promises'
import { type InternalTopicKind, internalTopics } from '../../broker/coordinator/internal-topics.ts'
import { shareStateId } from '../../broker/coordinator/share-state-client.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import { probeIds } from '../probe-ids.ts'
import { listOf, orNothing } from './cluster-health.ts'
import type { Surroundings } from './conversation.ts'
import type { Finding } from './finding.ts'
import { identifyListener, type OpenBroker, sharedVersion } from './listener.ts'

type Topic = MetadataResponse['topics'][number]

interface Probe {
  readonly kind: InternalTopicKind
  readonly keyOf?: (id: string, any: Topic) => string
  /** Returns the error code of each id, or undefined if the broker lacks the request. @throws {NoResponse} */
  readonly ask: (broker: OpenBroker, ids: string[], any: Topic) => Promise<ReadonlyMap<string, number> | undefined>
}

const probes: readonly Probe[] = [
  {
    kind: internalTopics.offsets,
    async ask({ versions, conversation }, groups) {
      const version = sharedVersion(versions, apis.describeGroups)
      if (version === undefined) return undefined
      const response = await conversation.ask(apis.describeGroups, version, { groups })
      return new Map(response.groups.map((group) => [group.groupId, group.errorCode]))
    },
  },
  {
    kind: internalTopics.transactions,
    async ask({ versions, conversation }, transactionalIds) {
      const version = sharedVersion(versions, apis.describeTransactions)
      if (version === undefined) return undefined
      const { transactionStates } = await conversation.ask(apis.describeTransactions, version, { transactionalIds })
      return new Map(transactionStates.map((state) => [state.transactionalId, state.errorCode]))
    },
  },
  {
    kind: internalTopics.shareState,
    keyOf: (groupId, { topicId }) => shareStateId({ groupId, topicId, partition: 0 }),
    async ask({ versions, conversation }, ids, { name }) {
      const api = apis.describeShareGroupOffsets
      const version = sharedVersion(versions, api)
      if (version === undefined) return undefined
      const topics = [{ topicName: name ?? '', partitions: [0] }]
      const { groups } = await conversation.ask(api, version, { groups: ids.map((groupId) => ({ groupId, topics })) })
      return new Map(groups.map((each) => [each.groupId, each.topics[0]?.partitions[0]?.errorCode ?? each.errorCode]))
    },
  },
]

const REFUSALS: readonly (number | undefined)[] = [
  errorCode.NOT_COORDINATOR,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
]
/** A new leader needs a moment to load its partition. */
const ATTEMPTS = 4
const PAUSE_MS = 300
/** The list comes from the network, so the number of connections is bounded. */
const BROKERS_MAX = 100

/** Returns only what is wrong. Other checks report a partition without a leader, and a broker that cannot be reached. */
export async function checkCoordinators(open: OpenBroker, around: Surroundings): Promise<readonly Finding[]> {
  const brokers = open.cluster.brokers.slice(0, BROKERS_MAX)
  const checks = brokers.flatMap((broker) => probes.map((probe) => checkAt(broker, probe, open, around)))
  return (await Promise.all(checks)).flat()
}

async function checkAt(
  broker: MetadataResponse['brokers'][number],
  { kind, keyOf, ask }: Probe,
  { cluster, conversation }: OpenBroker,
  around: Surroundings,
): Promise<readonly Finding[]> {
  const topic = cluster.topics.find(({ name }) => name === kind.name)
  const led = topic?.partitions.filter(({ leaderId }) => leaderId === broker.nodeId) ?? []
  if (topic === undefined || led.length === 0) return []
  const ids = probeIds(topic.partitions.length, keyOf && ((id) => keyOf(id, topic)))
  const leader = await identifyListener(broker, around, conversation.transport)
  if (leader.kind === 'other') return []
  const check = `broker ${broker.nodeId}`
  const next = `the log of that broker says why; unless it is still loading, see "A damaged log" in docs/running/recovery.md`
  let unserved = led.map(({ partitionIndex }) => ({ topic: kind.name, partitionIndex, id: ids.get(partitionIndex)! }))
  try {
    for (let attempt = 0; attempt < ATTEMPTS && unserved.length > 0; attempt++) {
      if (attempt > 0) await delay(around.deadline.upTo(PAUSE_MS))
      const asked = unserved.map(({ id }) => id)
      const codes = await ask(leader, asked, topic)
      unserved = unserved.filter(({ id }) => REFUSALS.includes(codes?.get(id)))
    }
  } catch (error) {
    orNothing(error)
    return [
      { check, result: 'wrong', message: `does not respond to a request for the ${kind.stores} in ${kind.name}`, next },
    ]
  } finally {
    leader.conversation.close()
  }
  if (unserved.length === 0) return []
  return [
    { check, result: 'wrong', message: `does not serve the ${kind.stores} of partitions: ${listOf(unserved)}`, next },
  ]
}
