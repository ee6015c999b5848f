// A question of design: may a leader acknowledge a write once a majority has it, as in Raft, and not wait for the whole ISR?
//
//   samsa properties majorities-lose-nothing --extension majority.ts --mutant majority-with-kafkas-election
//   samsa properties majorities-lose-nothing --extension majority.ts --mutant majority-with-rafts-election
//
// The first design loses a record, and the second holds. Like Raft, it needs flushed writes and a fixed set of replicas.

import {
  type ClusterState,
  defineDesign,
  defineExtension,
  defineInvariant,
  defineProperty,
  type MutantRules,
  type ReplicaLog,
  type VirtualCluster,
} from 'samsa/sim'

const commitAtAMajority: MutantRules = {
  nextHighWatermark({ leaderEndOffset, followers, epochStartOffset, minInSync }) {
    const ends = [leaderEndOffset, ...followers.map(({ endOffset }) => endOffset)].sort((a, b) => b - a)
    const needed = Math.max(Math.floor(ends.length / 2) + 1, minInSync)
    const atMajority = ends[needed - 1]!
    // A record of an earlier epoch is safe only below one of this epoch, or if every replica has it. Raft §5.4.2.
    return atMajority > epochStartOffset ? atMajority : ends.at(-1)!
  },
}

const electAsRaftDoes: MutantRules = {
  chooseLeader({ leader, leaderEpoch, replicas, live }) {
    // The old epoch ends first. A replica that knows of that no longer helps the old leader to a majority, so it may vote.
    const voters = leader === -1 ? live.filter((replica) => replica.leaderEpoch === leaderEpoch) : []
    if (voters.length <= replicas.length / 2) return -1
    // The most up-to-date log of a majority has every committed record. Raft §5.4.1.
    return voters.sort((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset)[0]!.node
  },
}

const withKafkasElection = defineDesign({
  name: 'majority-with-kafkas-election',
  story: 'A write is acknowledged once a majority has it. Any replica in the ISR may be the next leader, as in Kafka.',
  rules: commitAtAMajority,
})

const withRaftsElection = defineDesign({
  name: 'majority-with-rafts-election',
  story: 'A write is acknowledged once a majority has it. The most up-to-date log of a majority is the next leader.',
  rules: { ...commitAtAMajority, ...electAsRaftDoes },
})

/** Returns the first problem of any two logs of a partition, or true. */
function checkPairs(cluster: ClusterState, problemOf: (one: ReplicaLog, other: ReplicaLog) => string | undefined) {
  const problems = cluster
    .partitions()
    .flatMap(({ logs }) => logs.flatMap((one) => logs.map((other) => problemOf(one, other))))
  return problems.find((problem) => problem !== undefined) ?? true
}

/** The first offset below `endOffset` at which `other` lacks the record of `one`. The property's topic deletes nothing. */
function firstDifference(one: ReplicaLog, other: ReplicaLog, endOffset: number): number | undefined {
  return one.records.slice(0, endOffset).find(({ offset, leaderEpoch, value }) => {
    const copy = other.records[offset]
    return copy?.leaderEpoch !== leaderEpoch || String(copy.value) !== String(value)
  })?.offset
}

const logMatching = defineInvariant({
  name: 'Log Matching: logs that have the same epoch at an offset are equal up to there',
  on: {
    HighWatermarkMoved: (_state, _fact, cluster) =>
      checkPairs(cluster, (one, other) => {
        const shared = one.records.findLast(
          ({ offset, leaderEpoch }) => other.records[offset]?.leaderEpoch === leaderEpoch,
        )
        const offset = firstDifference(one, other, (shared?.offset ?? -1) + 1)
        return offset === undefined ? undefined : `brokers ${one.node} and ${other.node} differ at offset ${offset}`
      }),
  },
})

const leaderCompleteness = defineInvariant({
  name: 'Leader Completeness: a leader has every record that was committed in an earlier epoch',
  on: {
    ReplicaRoleChanged: (_state, _fact, cluster) =>
      checkPairs(cluster, (one, leader) => {
        if (leader.role !== 'leader' || leader.leaderEpoch < one.leaderEpoch) return undefined
        const offset = firstDifference(one, leader, one.highWatermark)
        return offset === undefined ? undefined : `broker ${leader.node} leads without the committed offset ${offset}`
      }),
  },
})

/** Waits for up to ten seconds until the partition has a leader that knows of its election. */
async function leaderOf(cluster: VirtualCluster): Promise<number | undefined> {
  for (let waits = 0; waits < 50; waits++) {
    const { leader, logs } = cluster.partition('payments')
    if (logs.some(({ node, role }) => node === leader && role === 'leader')) return leader
    await cluster.sleep(200)
  }
  return undefined
}

const majoritiesLoseNothing = defineProperty({
  name: 'majorities-lose-nothing',
  statement: 'With three replicas that flush each write, no failover loses a committed record.',
  guarantees: ['durability'],
  cluster: { brokers: 3, topics: { payments: { configs: { 'min.insync.replicas': '2', 'flush.messages': '1' } } } },
  invariants: [logMatching, leaderCompleteness],
  states: ['a replica in the ISR lacks a committed record'],
  stepsMax: 8,
  start: () => ({ payments: 0 }),
  commands: {
    /** One leader's time in office: it gets some writes, which some followers miss, and then it fails. */
    async term(state, { cluster, say, reach, oneIn, integer, pick }) {
      const leader = await leaderOf(cluster)
      if (leader === undefined) return
      const payments = Array.from({ length: integer(0, 2) }, () => `payment ${++state.payments}`)
      const cutOff = cluster.brokers.filter((broker) => payments.length > 0 && broker !== leader && oneIn(2))
      const till = cluster.client(`till-${state.payments}`)
      await till.describeTopics(['payments'])
      for (const broker of cutOff) {
        cluster.isolate(broker, 500)
        cluster.disconnect(broker)
      }
      // The till gives up before the next leader is elected, so that logs can diverge.
      const producer = till.producer({ acks: 'all', idempotent: false, deliveryTimeoutMs: 1000 })
      for (const value of payments) {
        say(`a till sends ${value}`)
        void producer.send({ topic: 'payments', value })
      }
      await cluster.sleep(200)
      const { isr, logs, highWatermark } = cluster.partition('payments')
      if (logs.some(({ node, endOffset }) => isr.includes(node) && endOffset < highWatermark))
        reach('a replica in the ISR lacks a committed record')
      cluster[pick(['kill', 'cutPower', 'isolate'] as const)!](leader, oneIn(4) ? integer(1, 20) * 500 : 5000)
      await cluster.sleep(2500)
    },
  },
})

export default defineExtension({
  designs: [withKafkasElection, withRaftsElection],
  properties: [majoritiesLoseNothing],
})
