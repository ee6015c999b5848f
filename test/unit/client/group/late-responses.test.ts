import { expect, test } from 'vitest'
import { ClassicMembership } from '../../../../src/client/group/classic-membership.ts'
import { groupSettings } from '../../../../src/client/group/group-options.ts'
import { assignmentOf } from '../../../../src/client/group/member-metadata.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

/** A follower of generation 2, with the member id "current". Only the first refresh of its metadata ends. */
function joinedMember(selection: object = { topics: ['orders'] }) {
  const clock = { monotonicUs: () => 0, setTimer: () => ({ cancel: () => undefined }) }
  let refreshes = 0
  const refresher = { refresh: (done: () => void) => refreshes++ === 0 && done() }
  const world = { clock, patterns: new SimulatedMachine().world.patterns }
  const metadata = { listed: ['orders'], wantAll: () => undefined }
  const services = { world, metadata, refresher, rules: {}, settings: { defaultApiTimeoutMs: 1000 } }
  const joined = { errorCode: errorCode.NONE, memberId: 'current', generationId: 2, leader: 'other', members: [] }
  const responses: object[] = [joined, { errorCode: errorCode.NONE, assignment: assignmentOf([]) }]
  const calls = { call: (_: unknown, done: (...result: unknown[]) => void) => done(undefined, responses.shift()) }
  const settings = groupSettings({ groupId: 'billing', ...selection })
  const member = new ClassicMembership(services as never, calls as never, settings, () => undefined)
  member.join(() => undefined)
  return member
}

test.each([
  { memberId: 'current', generation: 2, isLost: true },
  { memberId: 'current', generation: 1, isLost: false },
  { memberId: 'earlier', generation: 2, isLost: false },
])('a refused commit removes only the member that sent it: %j', ({ isLost, ...sender }) => {
  const member = joinedMember()
  member.committed(errorCode.UNKNOWN_MEMBER_ID, sender, () => undefined)
  expect(member.isLost).toBe(isLost)
})

test('a refused commit removes a member that waits for the topics of its pattern before it rejoins', () => {
  const member = joinedMember({ pattern: 'orders.*' })
  member.join(() => undefined)
  member.committed(errorCode.UNKNOWN_MEMBER_ID, { memberId: 'current', generation: 2 }, () => undefined)
  expect(member.isLost).toBe(true)
})

test('a member that has left does not retry its JoinGroup, because the group would wait for it', async () => {
  const machine = new SimulatedMachine()
  const services = { world: machine.world, metadata: {}, settings: { defaultApiTimeoutMs: 1000 } }
  const sent: { api: unknown; done: (...result: unknown[]) => void }[] = []
  const calls = { call: ({ api }: { api: unknown }, done: () => void) => sent.push({ api, done }) }
  const settings = groupSettings({ groupId: 'billing', topics: ['orders'] })
  const member = new ClassicMembership(services as never, calls as never, settings, () => undefined)
  member.join(() => undefined)
  member.leave(() => undefined)
  sent[0]!.done(undefined, { errorCode: errorCode.MEMBER_ID_REQUIRED, memberId: 'new' })
  await machine.runAll()
  expect(sent.filter(({ api }) => api === apis.joinGroup)).toHaveLength(1)
})
