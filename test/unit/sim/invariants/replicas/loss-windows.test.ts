import { describe, expect, test } from 'vitest'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { idempotence } from '../../../../../src/sim/invariants/records/producers.ts'
import { leadersHaveWhatIsCommitted } from '../../../../../src/sim/invariants/replicas/committed.ts'
import { orders } from '../judge.ts'
import { ReplicasJudge, replicated } from './replicas-judge.ts'

/** As `replicated`, with brokers that are registered with their ids as epochs. */
function registered(): ReplicasJudge {
  const judge = replicated()
  judge.register([1, 1], [2, 2], [3, 3])
  return judge
}

describe('the power of a broker', () => {
  test('may fail on one replica fewer than min.insync.replicas', () => {
    const judge = registered()
    const mayLose = (...nodes: readonly number[]) => judge.model.lossWindows.allows(nodes, 'power')
    expect([mayLose(1), mayLose(1, 2)]).toEqual([true, false])
    judge.minInSync = 1
    expect(mayLose(1)).toBe(false)
    judge.minInSync = 9
    expect([mayLose(1, 2), mayLose(1, 2, 3)]).toEqual([true, false])
  })

  test('has a budget as soon as replicas hold records, because those may be committed later', () => {
    const judge = new ReplicasJudge()
    judge.register([1, 1], [2, 2], [3, 3])
    judge.leads(1, 0)
    for (const node of [2, 3]) judge.follows(node, 0)
    expect(judge.model.lossWindows.allows([2, 3], 'power')).toBe(true)
    for (const at of [0, 1, 2]) judge.append([1, 2, 3], { at })
    expect(judge.model.lossWindows.allows([2, 3], 'power')).toBe(false)
  })

  test('must not fail if the others crashed while the log was empty, and the controller has yet to notice that', () => {
    const judge = new ReplicasJudge()
    judge.register([1, 1], [2, 2], [3, 3])
    judge.leads(1, 0)
    for (const node of [2, 3]) {
      judge.follows(node, 0)
      judge.crash(node, 'process-kill')
    }
    judge.append([1], { at: 0 })
    expect(judge.model.lossWindows.allows([1], 'disk')).toBe(false)
    judge.register([2, 4])
    expect(judge.model.lossWindows.allows([1], 'disk')).toBe(true)
  })

  test('must not fail without eligible leader replicas, unless there is only one replica', () => {
    const judge = replicated()
    expect(judge.model.lossWindows.allows([1], 'power')).toBe(false)
    judge.change({ replicas: [1], isr: [1] })
    expect(judge.model.lossWindows.allows([1], 'power')).toBe(true)
  })

  test('must not fail on a second broker while the first is down, even if that is still in the ISR', () => {
    const judge = registered()
    expect(judge.model.lossWindows.allows([2], 'power')).toBe(true)
    judge.crash(2, 'power-loss')
    expect(judge.model.lossWindows.allows([3], 'power')).toBe(false)
  })

  test('may fail on a second broker once the first is back in sync, with all committed records', () => {
    const judge = registered()
    judge.change({ isr: [1, 3] })
    judge.reload(2, 'power-loss', 0)
    const others = () => [judge.model.lossWindows.allows([2], 'power'), judge.model.lossWindows.allows([3], 'power')]
    expect(others()).toEqual([true, false])
    judge.register([2, 4])
    judge.follows(2, 0)
    judge.append([2], { at: 0 })
    judge.append([2], { at: 1 })
    expect(others()).toEqual([true, false])
    judge.change({ isr: [1, 2, 3] })
    expect(others()).toEqual([true, true])
  })
})

describe.each([
  ['its epoch', 3, true],
  ['no epoch', -1, false],
  ['nothing', undefined, false],
])('the shutdown of the last other in-sync replica records %s', (_, brokerEpoch, isTrusted) => {
  function stop(judge: ReplicasJudge): void {
    const marker = new TextEncoder().encode(JSON.stringify({ version: 0, brokerEpoch }))
    if (brokerEpoch !== undefined) judge.filesOf(3).set('.kafka_cleanshutdown', marker)
    judge.model.apply({ type: 'ProcessEnded', node: 3, how: 'clean' })
  }

  test('before the leader is to lose its disk', () => {
    const judge = registered()
    judge.change({ isr: [1, 3] })
    stop(judge)
    expect([judge.model.lossWindows.allows([1], 'disk'), judge.model.isDamaged]).toEqual([isTrusted, false])
  })

  test('after the leader has lost power', () => {
    const judge = registered()
    judge.change({ isr: [1, 3] })
    judge.crash(1, 'power-loss')
    stop(judge)
    expect(judge.model.isDamaged).toBe(!isTrusted)
  })
})

test.each([
  { killed: [3], isr: [2, 3], isDamaged: true },
  { killed: [], isr: [2, 3], isDamaged: false },
  { killed: [3], isr: [1, 2], isDamaged: false },
  { killed: [], isr: [2], isDamaged: false },
])('a loss is beyond the contract once a sufficient ISR has only crashed members: %j', ({ killed, isr, isDamaged }) => {
  const judge = registered()
  judge.crash(2, 'power-loss')
  for (const node of killed) judge.crash(node, 'process-kill')
  judge.change({ isr })
  expect(judge.model.isDamaged).toBe(isDamaged)
})

test('the controller does not learn of a loss by unregistering the broker', () => {
  const judge = registered()
  judge.crash(2, 'power-loss')
  judge.commitMetadata({ type: 'UnregisterBrokerRecord', version: 0, brokerId: 2, brokerEpoch: 2 })
  const [log] = judge.model.logs.values()
  expect(judge.model.lossWindows.isUndetected(log!, 2)).toBe(true)
})

test.each([
  { isBeyondContract: true, crashed: [2], isDamaged: false },
  { isBeyondContract: true, crashed: [2, 3], isDamaged: true },
  { isBeyondContract: false, crashed: [2, 3], isDamaged: false },
])(
  'a loss beyond the budget is damage only in a plan that allows it: %j',
  ({ isBeyondContract, crashed, isDamaged }) => {
    const judge = new ReplicasJudge([1, 2, 3], [], isBeyondContract)
    judge.register([1, 1], [2, 2], [3, 3])
    judge.leads(1, 0)
    for (const node of [2, 3]) judge.follows(node, 0)
    judge.append([1, 2, 3], { at: 0 })
    for (const node of crashed) judge.crash(node, 'power-loss')
    expect(judge.model.isDamaged).toBe(isDamaged)
  },
)

test.each([
  ['a new process ends', false],
  ['the crashed process does not end', true],
])('a registration of %s a loss window', (_, wasSentBefore) => {
  const judge = registered()
  if (wasSentBefore) judge.event(3, { type: 'BrokerRegistering', incarnationId: ZERO_UUID })
  judge.crash(3, 'power-loss')
  judge.register([3, 9])
  judge.change({ isr: [1, 2, 3] })
  expect(judge.model.lossWindows.allows([1], 'power')).toBe(!wasSentBefore)
})

test('a loss is beyond the contract once a new min.insync.replicas clears the last complete replica from the ELR', () => {
  const judge = registered()
  judge.change({ isr: [1], eligibleLeaderReplicas: [2] })
  judge.crash(1, 'power-loss')
  expect(judge.model.isDamaged).toBe(false)
  judge.commitMetadata({ type: 'ClearElrRecord', version: 0, topicName: 'orders' })
  expect(judge.model.isDamaged).toBe(true)
})

describe('a loss beyond the budget', () => {
  /** Offsets 0 to 2 are committed, and only offset 0 is flushed when nodes 2 and 3 lose power. */
  function lost(): ReplicasJudge {
    const judge = new ReplicasJudge([1, 2, 3], [leadersHaveWhatIsCommitted, idempotence], true)
    judge.register([1, 1], [2, 2], [3, 3])
    judge.leads(1, 0)
    for (const node of [2, 3]) judge.follows(node, 0)
    for (const at of [0, 1, 2]) judge.append([1, 2, 3], { at, producer: 7, sequence: at })
    judge.high([1, 2, 3], 3)
    for (const node of [1, 2, 3]) judge.event(node, { type: 'LogFlushed', partition: orders, endOffset: 1 })
    for (const node of [2, 3]) judge.crash(node, 'power-loss')
    return judge
  }

  test.each([
    ['excuses a leader without the unflushed records', 1, 0],
    ['excuses no leader without a record that all replicas had flushed', 0, 1],
  ])('%s', (_, endOffset, violations) => {
    const judge = lost()
    judge.reload(3, 'power-loss', endOffset)
    judge.leads(3, 1)
    expect(judge.found('S1')).toHaveLength(violations)
  })

  test('excuses nothing that depends on one node alone', () => {
    const judge = lost()
    judge.reload(3, 'power-loss', 1)
    judge.leads(3, 1)
    judge.append([3], { at: 1, leaderEpoch: 1, producer: 7, sequence: 3 })
    expect(judge.broken).toEqual([expect.stringContaining('accepted sequence 3 of producer 7; expected 1')])
  })

  test('excuses nothing once the replicas are back with every committed record', () => {
    const judge = lost()
    judge.register([2, 4], [3, 5])
    judge.change({ isr: [1, 2, 3] })
    judge.truncate(3, 2)
    judge.leads(3, 1)
    expect(judge.found('S1')).toHaveLength(1)
  })
})

describe('a leader that is the only candidate loses power', () => {
  function alone(isOfDesign: boolean): ReplicasJudge {
    const judge = new ReplicasJudge([1, 2, 3], [], true, isOfDesign)
    judge.register([1, 1], [2, 2], [3, 3])
    judge.leads(1, 0)
    for (const node of [2, 3]) judge.follows(node, 0)
    judge.append([1, 2], { at: 0 })
    judge.high([1], 1)
    judge.change({ isr: [1, 3] })
    return judge
  }

  test.each([
    { isOfDesign: false, isWithinBudget: false },
    { isOfDesign: true, isWithinBudget: true },
  ])('which the ISR neither prevents nor excuses under a design: %j', ({ isOfDesign, isWithinBudget }) => {
    const judge = alone(isOfDesign)
    expect(judge.model.lossWindows.allows([1], 'power')).toBe(isWithinBudget)
    judge.crash(1, 'power-loss')
    expect(judge.model.isDamaged).toBe(!isWithinBudget)
  })

  test('and a second crash is beyond the budget under a design too', () => {
    const judge = alone(true)
    judge.crash(1, 'power-loss')
    expect(judge.model.lossWindows.allows([2], 'process')).toBe(false)
  })
})
