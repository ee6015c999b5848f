import { groupSettings } from '../../../../../src/client/group/group-options.ts'
import { assignmentOf, subscriptionOf } from '../../../../../src/client/group/member-metadata.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { type ClientScript, failure, lost, orders, testBothWays } from './client-script.ts'

const other = { ...orders, partition: 1 }

/** The member leads generation 1 of a group of two, and takes `taken`. */
function join(script: ClientScript, { shares = [[orders], [other]], taken = orders } = {}) {
  script.emit('MemberOpened', { settings: groupSettings({ groupId: 'billing', topics: ['orders'] }) })
  script.learn()
  script.pass(1)
  const members = ['a', 'b'].map((memberId) => ({ memberId, metadata: subscriptionOf(['orders'], [], -1) }))
  script.call(apis.joinGroup)()
  script.send(apis.joinGroup, { memberId: '', protocols: members })({
    memberId: 'a',
    leader: 'a',
    protocolName: 'range',
    members,
  })
  const assignments = members.map(({ memberId }, at) => ({ memberId, assignment: assignmentOf(shares[at]!) }))
  script.send(apis.syncGroup, { memberId: 'a', generationId: 1, assignments })(assignments[0]!)
  const fetched = { name: 'orders', partitions: [{ partitionIndex: taken.partition }] }
  script.send(apis.offsetFetch)({ groups: [{ topics: [fetched] }] })
  script.emit('MemberPollEnded', { outcome: { kind: 'assigned', partitions: [taken] } })
}

const heartbeat = (script: ClientScript, code: number, memberId = 'a') =>
  script.send(apis.heartbeat, { generationId: 1, memberId })({ errorCode: code })

testBothWays('a leader assigns every partition', /assigned orders-1 to nobody/, (script, isWrong) =>
  join(script, isWrong ? { shares: [[orders], []] } : {}),
)

testBothWays('a leader assigns evenly', /has 2 partitions while another has 0/, (script, isWrong) =>
  join(script, isWrong ? { shares: [[orders, other], []] } : {}),
)

testBothWays('a member takes only its own partitions', /not newly assigned orders-1/, (script, isWrong) =>
  join(script, isWrong ? { taken: other } : {}),
)

testBothWays(
  'a removed member reports its partitions as lost',
  /did not report its partitions as lost/,
  (script, isWrong) => {
    join(script)
    heartbeat(script, errorCode.UNKNOWN_MEMBER_ID)
    script.emit('MemberPollEnded', { outcome: { kind: isWrong ? 'revoking' : 'lost', partitions: [orders] } })
  },
)

testBothWays('an error for an earlier member id is no removal', /did not report its partitions/, (script, isWrong) => {
  join(script)
  heartbeat(script, errorCode.UNKNOWN_MEMBER_ID, isWrong ? 'a' : 'earlier')
  script.emit('MemberPollEnded', { outcome: { kind: 'records', records: [] } })
})

testBothWays('a member sends heartbeats', /has sent no heartbeat/, (script, isWrong) => {
  join(script)
  script.pass(isWrong ? 3500 : 3000)
})

testBothWays(
  'a member does not start a rebalance without a cause',
  /rejoined billing without a cause/,
  (script, isWrong) => {
    join(script)
    heartbeat(script, isWrong ? errorCode.NONE : errorCode.REBALANCE_IN_PROGRESS)
    script.call(apis.joinGroup)
  },
)

testBothWays(
  'a refusal does not settle a commit that lost a response',
  /request may have taken effect/,
  (script, isWrong) => {
    join(script)
    script.emit('CommitStarted')
    script.send(apis.offsetCommit)(lost)
    script.send(apis.offsetCommit)({ errorCode: errorCode.STALE_MEMBER_EPOCH })
    script.emit('CommitEnded', { outcome: failure('STALE_MEMBER_EPOCH', isWrong ? 'definite' : 'indefinite') })
  },
)
