import { expect, test } from 'vitest'
import { CLIENT, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { SeenRequest } from '../../../../src/sim/facts/wire-tap.ts'
import type { Fact } from '../../../../src/sim/model/facts.ts'
import { MemberNames } from '../../../../src/sim/story/member-names.ts'
import { Timeline } from '../../../../src/sim/story/timeline.ts'

const topicId = 'b3JkZXJzLXRvcGljLWlkAA' as never
const orders = { topicId, partitionId: 0, version: 2 }

function recorded() {
  const cluster = new ObservedCluster({ invariants: [], nodes: [1, 2, 3] })
  const members = new MemberNames()
  const nameOf = (node: number) => (node === CLIENT ? 'worker-1' : `node-${node}`)
  const timeline = new Timeline({ moment: () => ({ atUs: cluster.nowUs, event: 0 }), nameOf, members })
  cluster.model.listen(members.listeners)
  timeline.follow(cluster.model)
  const lines = (select: (entry: (typeof timeline.entries)[number]) => boolean) =>
    timeline.entries.filter(select).map(({ who, what }) => `${who}: ${what}`)
  return { cluster, timeline, lines }
}

test('committed metadata is described as who leads, who is in sync, and who else may lead', () => {
  const { cluster, lines } = recorded()
  const replicas = { replicas: [1, 2, 3], isr: [1, 2, 3], removingReplicas: [], addingReplicas: [], directories: [] }
  cluster.commitMetadata(
    { type: 'TopicRecord', version: 0, name: 'orders', topicId },
    { type: 'PartitionRecord', ...orders, ...replicas, leader: 1, leaderEpoch: 0, partitionEpoch: 0 },
  )
  const change = { type: 'PartitionChangeRecord', ...orders } as const
  cluster.commitMetadata({ ...change, isr: [1] })
  cluster.commitMetadata({ ...change, leader: 3, isr: [3], eligibleLeaderReplicas: [1] })
  cluster.commitMetadata({ ...change, leader: -1, isr: [], eligibleLeaderReplicas: [] })
  expect(lines(({ who, kind }) => who === 'metadata' && kind === 'decision')).toEqual([
    'metadata: node 1 leads orders-0 in epoch 0; ISR: 1',
    'metadata: node 3 is elected to lead orders-0 in epoch 1; ISR: 3; eligible leaders: 1',
    'metadata: no node leads orders-0 in epoch 2; the ISR is empty',
  ])
})

test('members have the names of their clients', () => {
  const { cluster, lines } = recorded()
  const member = { group: 'billing', instanceId: null, clientId: 'worker-1', clientHost: '/worker-1' }
  const first = 'Zmlyc3QtbWVtYmVyLWlkAA'
  const second = 'c2Vjb25kLW1lbWJlci1pZA'
  cluster.trace(2, { type: 'MemberJoined', ...member, memberId: first })
  cluster.trace(2, { type: 'MemberJoined', ...member, memberId: second, replacedId: first })
  expect(lines(({ group }) => group === 'billing')).toEqual([
    'node-2: adds worker-1 to group billing',
    'node-2: replaces worker-1 by worker-1#2 in group billing',
  ])
})

test('the waits are the requests without a response and those that keep failing, but not those that succeeded since', () => {
  const { cluster, timeline, lines } = recorded()
  const respond = (server: number, code: number) =>
    cluster.request(server, apis.listGroups, {})({ errorCode: code, groups: [] })
  for (let attempt = 0; attempt < 4; attempt++) {
    for (const server of [1, 2]) respond(server, errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    cluster.pass(1000)
  }
  respond(2, errorCode.NONE)
  cluster.request(3, apis.listGroups, {})
  cluster.pass(5000)
  timeline.addWaits(() => true)
  expect(lines(({ kind }) => kind === 'wait')).toEqual([
    'worker-1: keeps getting COORDINATOR_LOAD_IN_PROGRESS for ListGroups from node-1 (4 times in 9 s)',
    'worker-1: has waited 5 s for a response to ListGroups from node-3',
  ])
})

test('a step that has no line gets one if it violates an invariant, and another step keeps its only line', () => {
  const { cluster, timeline, lines } = recorded()
  const judge = (fact: Fact) => timeline.addJudgedFact(fact, cluster.model, { message: '' })
  cluster.model.listen({ ProblemLogged: judge, DiskFilled: judge })
  cluster.trace(1, { type: 'DiskFilled' })
  cluster.trace(2, { type: 'ProblemLogged', message: 'a batch is torn', cause: 'bug' })
  expect(lines(() => true)).toEqual(['node-1: has a full disk and rejects records', 'node-2: logs: a batch is torn'])
  expect(lines(({ kind }) => kind === 'judged')).toHaveLength(2)
})

test('the response that violates an invariant has exactly one line, which is marked', () => {
  const { cluster, timeline, lines } = recorded()
  const seen: SeenRequest[] = []
  cluster.model.listen({ Request: ({ request }) => void seen.push(request) })
  const refusal = { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, producerId: -1, groups: [] }
  const respond = cluster.request(1, apis.listGroups, {})
  cluster.pass(300)
  respond(refusal)
  timeline.addJudgedResponse({ request: seen[0]!, body: refusal }, { message: '' })
  cluster.request(1, apis.initProducerId, { transactionalId: null })(refusal)
  timeline.addJudgedResponse({ request: seen[1]!, body: { ...refusal, throttleTimeMs: 20 } }, { message: '' })
  expect(lines(() => true)).toEqual([
    'node-1: responds to worker-1: ListGroups, sent 300 ms earlier: COORDINATOR_NOT_AVAILABLE',
    'node-1: responds to worker-1: no producer id: COORDINATOR_NOT_AVAILABLE, throttled for 20 ms',
  ])
  expect(lines(({ kind }) => kind === 'judged')).toHaveLength(2)
})
