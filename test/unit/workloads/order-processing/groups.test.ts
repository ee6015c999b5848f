/** What the oracles of *order processing* make of histories: small ones, written by hand. */

import { beforeEach, describe, expect, it } from 'vitest'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import type { GroupNews, MemberProfile } from '../../../../src/workloads/history/operation.ts'
import { commitSubject, RequestCopies, type RequestCopy } from '../../../../src/workloads/history/request-copies.ts'
import { orderProcessing } from '../../../../src/workloads/order-processing/order-processing.ts'
import { Scenario } from '../checker/scenario.ts'

const key = 'orders-0'
const shop = 0
const first = 1
const second = 2
const reader = 3
const records = [
  [0, '4.0'],
  [1, '4.1'],
  [2, '4.2'],
] as const

let scenario: Scenario

beforeEach(() => {
  scenario = new Scenario()
  scenario.send(shop, key, records)
})

/** Processes as members of one group, which all commit at the same moment. */
class Members {
  readonly profile: MemberProfile

  constructor(commits: 'before' | 'after') {
    this.profile = { group: 'billing', commits, assignor: 'range', sessionMs: 600, pollMs: 1000 }
  }

  join(process: number, generation: number): void {
    const { history } = scenario
    history.ok(history.invoke(process, 'subscribe', { value: [key], member: this.profile }))
    this.tell(process, 'assigned', generation)
  }

  tell(process: number, what: GroupNews['what'], generation: number): void {
    const { history } = scenario
    const news = { what, keys: [key], group: 'billing', generation }
    history.ok(history.invoke(process, 'poll', { value: [] }), [], { news })
  }

  poll(process: number, from: number, to: number): void {
    scenario.poll(process, key, records.slice(from, to))
  }

  process(process: number, from: number, to: number): void {
    const { history } = scenario
    const value = records.slice(from, to).map(([offset, each]) => ({ key, offset, value: each }))
    history.ok(history.invoke(process, 'process', { value, group: 'billing' }))
  }

  commit(process: number, offset: number, generation: number, type: 'ok' | 'fail' | 'info' = 'ok'): void {
    const { history } = scenario
    const token = history.invoke(process, 'commit', { value: [{ key, offset }], group: 'billing', generation })
    if (type === 'ok') history.ok(token)
    else history[type](token, 'TEST')
  }
}

function readAll(): void {
  scenario.assign(reader, [key], 'beginning')
  scenario.poll(reader, key, records)
  const { history } = scenario
  history.ok(history.invoke(reader, 'list-topics', { value: [] }), [{ topic: 'orders', partitions: 1 }])
}

/** Without `copies` nobody watched, and whatever was sent may have been sent again. */
function anomalies(copies?: readonly RequestCopy[]): readonly string[] {
  const { operations } = scenario.history
  return orderProcessing
    .judge(operations, new Removals(scenario.excuses), new RequestCopies(copies))
    .map(({ anomaly }) => anomaly)
}

describe('a group that commits after it has processed', () => {
  const members = new Members('after')

  it('processes every order in the end, possibly more than once', () => {
    members.join(first, 1)
    members.poll(first, 0, 2)
    members.process(first, 0, 2)
    members.join(second, 2)
    members.poll(second, 0, 3)
    members.process(second, 0, 3)
    readAll()
    expect(anomalies([])).toEqual([])
  })

  it('is reported if none of its members processed an acknowledged order, whoever else read it', () => {
    members.join(first, 1)
    members.poll(first, 0, 3)
    members.process(first, 0, 2)
    expect(anomalies([])).toEqual([])
    readAll()
    expect(orderProcessing.judge(scenario.history.operations, new Removals())).toMatchObject([
      { anomaly: 'order-forgotten', key, values: ['4.2'], offsets: [2] },
    ])
  })

  it.each([
    ['info', []],
    ['fail', ['commit-lost']],
  ] as const)('may be reset if a power loss cuts the log below a commit that may count: %s', (outcome, expected) => {
    members.join(first, 1)
    members.commit(first, 2, 1)
    members.commit(first, 3, 1, outcome)
    scenario.losePower(key, 2, 3)
    members.join(second, 2)
    members.poll(second, 0, 2)
    expect(anomalies([])).toEqual(expected)
  })

  it.each([
    ['consumer', 'the same', []],
    ['consumer', 'another', ['commit-lost']],
    ['classic', 'the same', ['commit-lost']],
  ] as const)(
    'goes back to a late commit only as KIP-1251 allows: %s protocol, %s member',
    (protocol, who, expected) => {
      const { history } = scenario
      const member = protocol === 'consumer' ? { ...members.profile, protocol } : members.profile
      const commit = (offset: number, subscription: number) =>
        history.ok(
          history.invoke(first, 'commit', {
            value: [{ key, offset }],
            group: 'billing',
            generation: offset,
            subscription,
          }),
        )
      commit(1, 0)
      commit(2, who === 'another' ? 1 : 0)
      history.ok(history.invoke(second, 'subscribe', { value: [key], member }))
      members.tell(second, 'assigned', 3)
      members.poll(second, 1, 3)
      expect(anomalies()).toEqual(expected)
    },
  )

  it('may skip offsets that a power loss has affected', () => {
    members.join(first, 1)
    members.process(first, 0, 2)
    scenario.losePower(key, 2, 9)
    readAll()
    expect(anomalies([])).toEqual([])
  })

  it.each([
    ['consumer', []],
    ['classic', ['commit-lost']],
  ] as const)('orders generations only within a protocol: a paused %s member misses a commit', (protocol, expected) => {
    const { history } = scenario
    const member = protocol === 'consumer' ? { ...members.profile, protocol } : members.profile
    history.ok(history.invoke(first, 'subscribe', { value: [key], member }))
    const poll = history.invoke(first, 'poll', { value: [] })
    members.join(second, 1)
    members.commit(second, 2, 1)
    history.ok(poll, [], { news: { what: 'assigned', keys: [key], group: 'billing', generation: 6 } })
    members.poll(first, 0, 2)
    expect(anomalies([])).toEqual(expected)
  })
})

describe('a group that commits before it processes', () => {
  const members = new Members('before')

  it('must not process an order twice', () => {
    members.join(first, 1)
    members.commit(first, 2, 1)
    members.process(first, 0, 2)
    members.join(second, 2)
    members.commit(second, 3, 2)
    members.process(second, 1, 3)
    expect(orderProcessing.judge(scenario.history.operations, new Removals(), new RequestCopies([]))).toMatchObject([
      { anomaly: 'order-processed-twice', key, values: ['4.1'], offsets: [1] },
    ])
  })

  it.each([
    ['billing', []],
    ['shipping', ['commit-lost', 'order-processed-twice']],
  ])('may have two owners of a partition only if a power loss rolled it back: %s', (group, expected) => {
    members.join(first, 2)
    const loss = { reason: 'power-loss', key: '__consumer_offsets-1', fromOffset: 0, endOffset: 3 } as const
    scenario.excuses.push({ ...loss, atTimeUs: ++scenario.nowUs, groups: [group] })
    scenario.nowUs++
    const { history } = scenario
    const commit = history.invoke(first, 'commit', { value: [{ key, offset: 2 }], group: 'billing', generation: 2 })
    members.join(second, 3)
    members.poll(second, 0, 2)
    history.ok(commit)
    members.process(first, 0, 2)
    members.commit(second, 2, 3)
    members.process(second, 0, 2)
    expect([...anomalies([])].sort()).toEqual(expected)
  })

  it.each([
    ['to the record', 0, 'after', true],
    ['to a later record', 1, 'after', false],
    ['before the first read', 0, 'before', false],
    ['never', 0, 'never', false],
  ])('may repeat a record after a loss only if a consumer was sent back: %s', (_, offset, when, isAllowed) => {
    const rewinds: { offset: number; atUs: number }[] = []
    scenario.excuses.push({ reason: 'power-loss', key, fromOffset: 1, endOffset: 3, atTimeUs: 0, rewinds })
    if (when === 'before') rewinds.push({ offset, atUs: scenario.nowUs++ })
    for (const [generation, member] of [first, second].entries()) {
      if (when === 'after' && member === second) rewinds.push({ offset, atUs: ++scenario.nowUs })
      members.join(member, generation)
      members.poll(member, 0, 1)
      members.commit(member, 2, generation)
      members.process(member, 0, 1)
    }
    expect([...anomalies([])].sort()).toEqual(isAllowed ? [] : ['commit-lost', 'order-processed-twice'])
  })

  it('may repeat a record after a power loss that lost the commit, but not after an earlier one', () => {
    scenario.losePower('__consumer_offsets-1', 0, 3, [{ group: 'billing', key, offset: 2 }])
    members.join(first, 1)
    members.commit(first, 2, 1)
    const { operations } = scenario.history
    const isTwice = () => {
      members.process(first, 0, 1)
      members.join(second, 2)
      members.commit(second, 2, 2)
      members.process(second, 0, 1)
      return orderProcessing.judge(operations, new Removals(scenario.excuses), new RequestCopies([])).length > 0
    }
    expect(isTwice()).toBe(true)
    scenario = new Scenario()
    members.join(first, 1)
    members.commit(first, 2, 1)
    scenario.losePower('__consumer_offsets-1', 0, 3, [{ group: 'billing', key, offset: 2 }])
    members.process(first, 0, 1)
    members.join(second, 2)
    members.commit(second, 2, 2)
    members.process(second, 0, 1)
    expect(anomalies([])).toEqual([])
  })

  it.each([
    ['another group', { group: 'shipping', key, offset: 2 }],
    ['another partition', { group: 'billing', key: 'returns-0', offset: 2 }],
    ['an earlier position', { group: 'billing', key, offset: 1 }],
  ])('may not repeat a record after a power loss that lost the commit of %s', (_, lost) => {
    members.join(first, 1)
    members.commit(first, 2, 1)
    scenario.losePower('__consumer_offsets-1', 0, 3, [lost])
    members.process(first, 0, 1)
    members.join(second, 2)
    members.commit(second, 2, 2)
    members.process(second, 0, 1)
    expect(anomalies([])).toContain('order-processed-twice')
  })
})

describe('a member that is assigned a partition', () => {
  const members = new Members('after')

  /** The first member commits at 1 and 2, the second begins there. */
  function succeedAt(offset: number, generation = 2): void {
    members.join(first, 1)
    members.commit(first, 1, 1)
    members.commit(first, 2, 1)
    members.join(second, generation)
    members.poll(second, offset, 3)
  }

  it('begins where its group has committed', () => {
    succeedAt(2)
    expect(anomalies([])).toEqual([])
  })

  it('is reported as having lost a commit if it begins earlier', () => {
    succeedAt(1)
    expect(orderProcessing.judge(scenario.history.operations, new Removals(), new RequestCopies([]))).toMatchObject([
      { anomaly: 'commit-lost', key, values: ['4.1'], offsets: [1] },
    ])
  })

  it('may begin at an older commit of the same generation that came late, and not before that', () => {
    succeedAt(1)
    // Nobody watched: any request may have been sent again.
    expect(anomalies()).toEqual([])
    const late = { ...commitSubject('billing', { key, offset: 1 }), decides: 'once', doneUs: 99_999 } as const
    const { operations } = scenario.history
    const asked = operations.find(({ f }) => f === 'commit')!
    expect(anomalies([{ ...late, sentUs: asked.timeUs }])).toEqual([])
    expect(anomalies([{ ...late, sentUs: asked.timeUs, doneUs: asked.timeUs + 1 }])).toEqual(['commit-lost'])
  })

  it('must respect the commits of earlier generations, and those acknowledged before it joined', () => {
    succeedAt(0, 1)
    expect(anomalies([])).toEqual(['commit-lost'])
    scenario = new Scenario()
    members.join(second, 1)
    members.join(first, 1)
    members.commit(first, 2, 1)
    members.poll(second, 0, 1)
    expect(anomalies([])).toEqual([])
  })

  it('need not respect a commit that failed, or whose outcome is unknown', () => {
    members.join(first, 1)
    members.commit(first, 2, 1, 'fail')
    members.commit(first, 3, 1, 'info')
    members.join(second, 2)
    members.poll(second, 0, 1)
    expect(anomalies([])).toEqual([])
  })

  it('may start over if a power loss took records below the commit', () => {
    members.join(first, 1)
    members.commit(first, 2, 1)
    scenario.losePower(key, 1, 3)
    members.join(second, 2)
    members.poll(second, 0, 1)
    expect(anomalies([])).toEqual([])
  })
})

describe('the positions of a member', () => {
  const members = new Members('after')

  it('must be consecutive while it owns a partition, and may start anywhere after a revocation', () => {
    members.join(first, 1)
    members.poll(first, 0, 1)
    members.poll(first, 2, 3)
    readAll()
    expect(scenario.anomalies()).toEqual(['poll-skip'])
    scenario = new Scenario()
    scenario.send(shop, key, records)
    members.join(first, 1)
    members.poll(first, 0, 1)
    members.tell(first, 'revoking', 1)
    members.tell(first, 'assigned', 2)
    members.poll(first, 2, 3)
    members.poll(first, 2, 3)
    readAll()
    expect(scenario.anomalies()).toEqual(['nonmonotonic-poll'])
  })
})
