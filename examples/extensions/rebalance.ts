// Rebalance: a member that the group has removed must not commit offsets any more.
//
//   samsa chaos --extension rebalance.ts --only-extension --mutant zombie-commits
//   samsa properties offsets-never-go-back --extension rebalance.ts --mutant zombie-commits
//
// Without --mutant, both pass.

import { defineExtension, defineInvariant, defineMutant, defineProperty } from 'samsa/sim'

const zombieCommits = defineMutant({
  name: 'zombie-commits',
  story:
    'The coordinator accepts the commit of a member that it has removed, and overwrites the offsets of its successor.',
  rules: { acceptsCommit: ({ isMember }, correct) => correct || !isMember },
})

const removedMembersCommitNothing = defineInvariant({
  name: 'a member commits nothing after it was removed',
  /** When each member was removed, by coordinator and member id. */
  initial: () => new Map<string, number>(),
  on: {
    MemberRemoved(removed, { node, memberId, atUs }) {
      removed.set(`${node} ${memberId}`, atUs)
    },
    MemberJoined: (removed, { node, memberId }) => void removed.delete(`${node} ${memberId}`),
    // A coordinator that loads its groups again may not know of the last removals.
    CoordinatorLoading: (removed) => removed.clear(),
    CommitAcknowledged(removed, { node, group, memberId, sentAtUs }) {
      const isZombie = sentAtUs > (removed.get(`${node} ${memberId}`) ?? Number.POSITIVE_INFINITY)
      return !isZombie || `${memberId} has committed an offset, although ${group} had removed it`
    },
  },
})

const offsetsNeverGoBack = defineProperty({
  name: 'offsets-never-go-back',
  statement: 'The committed offset of a group never decreases, although its members are cut off and replaced.',
  guarantees: ['rebalance'],
  cluster: { brokers: 1, topics: ['events'] },
  stepsMax: 12,
  start({ cluster }) {
    const options = { groupId: 'readers', topics: ['events'], sessionTimeoutMs: 1000, heartbeatIntervalMs: 300 }
    const members = ['alice', 'bob'].map((name) => {
      return { name, consumer: cluster.client(name).groupConsumer({ ...options, maxPollIntervalMs: 5000 }) }
    })
    return {
      members,
      producer: cluster.client('source').producer(),
      awayUntilMs: new Map<string, number>(),
      committed: 0,
    }
  },
  commands: {
    work: {
      weight: 3,
      async run({ members, producer, awayUntilMs }, { cluster, say }) {
        await producer.send({ topic: 'events', value: 'event' })
        for (const { name, consumer } of members) {
          if (cluster.nowMs < (awayUntilMs.get(name) ?? 0)) continue
          say(`${name} reads and commits`)
          for (let polls = 0; polls < 3; polls++) await consumer.poll(300)
          await consumer.commit()
        }
      },
    },
    async commitLate({ members, awayUntilMs }, { cluster, pick, say }) {
      const { name, consumer } = pick(members)!
      cluster.isolate(name, 4000)
      awayUntilMs.set(name, cluster.nowMs + 4000)
      say(`${name} sends a commit, and its session expires`)
      void consumer.commit()
      await cluster.sleep(1500)
    },
    wait: (_, { cluster }) => cluster.sleep(3000),
  },
  async afterStep(state, { cluster, check }) {
    const offsets = await cluster.client('observer').committedOffsets('readers')
    if (offsets.kind !== 'ok' || offsets.value[0] === undefined) return
    const { offset } = offsets.value[0]
    check(offset >= state.committed, `the committed offset went back from ${state.committed} to ${offset}`)
    state.committed = offset
  },
})

export default defineExtension({
  mutants: [zombieCommits],
  invariants: [removedMembersCommitNothing],
  properties: [offsetsNeverGoBack],
})
