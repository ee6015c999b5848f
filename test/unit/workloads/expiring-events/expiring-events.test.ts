import { beforeEach, describe, expect, it } from 'vitest'
import { lastEarliestOffsets } from '../../../../src/workloads/checker/assumed-removals.ts'
import type { Deletion } from '../../../../src/workloads/checker/releases.ts'
import { expiringEvents } from '../../../../src/workloads/expiring-events/expiring-events.ts'
import type { Key, OperationOf } from '../../../../src/workloads/history/operation.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'
import { messaging } from '../../../../src/workloads/messaging/messaging.ts'
import type { PlannedOperation } from '../../../../src/workloads/workload.ts'
import { chooseBy } from '../../../support/workloads/choose.ts'
import { simulate } from '../../../support/workloads/simulated-run.ts'
import { deletion, type Placed, Scenario } from '../checker/scenario.ts'

const key = 'readings-0'
const writer = 0
const surveyor = 1
const reader = 2
const cleanup = { deletes: true, compacts: false }

let scenario: Scenario

beforeEach(() => {
  scenario = new Scenario()
})

/** The reading of what is left, and where the log is said to begin behind it. */
function readWhatIsLeft(records: readonly (readonly [number, string])[], earliest: number): void {
  scenario.assign(reader, [key], 'beginning')
  scenario.poll(reader, key, records)
  scenario.lookUp(reader, key, earliest)
  const { history } = scenario
  history.ok(history.invoke(reader, 'list-topics', { value: [] }), [{ topic: 'readings', partitions: 1 }])
}

function judge(restored: readonly Deletion[] = []) {
  return judgeHistory(expiringEvents, scenario.history.operations, {
    releases: [...scenario.excuses, ...restored],
    cleanup,
  })
}

function anomalies(restored: readonly Deletion[] = []): readonly string[] {
  return judge(restored).map(({ anomaly }) => anomaly)
}

const sent: readonly Placed[] = [
  [0, '4.0'],
  [1, '4.1'],
  [2, '4.2'],
  [3, '4.3'],
]

describe('the log above the earliest offset', () => {
  it('must be complete, and the records below it are not required', () => {
    scenario.send(writer, key, sent)
    readWhatIsLeft(
      [
        [2, '4.2'],
        [3, '4.3'],
      ],
      2,
    )
    expect(judge()).toEqual([])
  })

  it('may be empty', () => {
    scenario.send(writer, key, sent)
    readWhatIsLeft([], 4)
    expect(judge()).toEqual([])
  })

  it('must not lack an unread record, even the first one', () => {
    scenario.send(writer, key, sent)
    readWhatIsLeft([[3, '4.3']], 2)
    expect(judge()).toMatchObject([
      { anomaly: 'lost-write', values: ['4.2'], offsets: [2] },
      { anomaly: 'missing-above-start', key, values: ['4.2'], offsets: [2] },
    ])
  })

  it('must not lack a record that a consumer had read earlier', () => {
    scenario.send(writer, key, sent)
    scenario.assign(surveyor, [key], 'beginning')
    scenario.poll(surveyor, key, sent as readonly (readonly [number, string])[])
    readWhatIsLeft([[2, '4.2']], 1)
    expect(judge()).toMatchObject([{ anomaly: 'missing-above-start', values: ['4.1', '4.3'], offsets: [1, 3] }])
  })

  it('may be deleted further between the lookup and the final read', () => {
    scenario.send(writer, key, sent)
    scenario.lookUp(surveyor, key, 0)
    readWhatIsLeft([[3, '4.3']], 3)
    expect(judge()).toEqual([])
  })

  it('may have been lost in a power loss', () => {
    scenario.send(writer, key, sent)
    scenario.losePower(key, 3, 4)
    readWhatIsLeft([[2, '4.2']], 2)
    expect(judge()).toEqual([])
  })

  it('must be read once a crash has brought it back, though it need not have been read before', () => {
    const restored = [deletion(key, 1, 3)]
    const all = () => {
      scenario = new Scenario()
      scenario.send(writer, key, sent)
      scenario.assign(surveyor, [key], 'beginning')
      scenario.poll(surveyor, key, [[0, '4.0']])
      scenario.poll(surveyor, key, [[3, '4.3']])
    }
    all()
    readWhatIsLeft(sent.slice(1) as readonly (readonly [number, string])[], 1)
    expect(anomalies(restored)).toEqual([])
    expect(anomalies()).toEqual(['poll-skip'])
    all()
    readWhatIsLeft(sent.slice(2) as readonly (readonly [number, string])[], 1)
    expect(anomalies(restored)).toEqual(['missing-above-start'])
  })
})

describe('the earliest offset', () => {
  it('applies to a consumer that seeks after any consumer has learned of it', () => {
    for (const told of [surveyor, writer]) {
      scenario = new Scenario()
      scenario.send(writer, key, sent)
      scenario.lookUp(told, key, 2)
      scenario.assign(surveyor, [key], 'beginning')
      scenario.poll(surveyor, key, [[1, '4.1']])
      readWhatIsLeft([], 4)
      expect(judge()).toMatchObject([{ anomaly: 'read-below-start', key, values: ['4.1'], offsets: [1] }])
    }
  })

  it('does not apply to a consumer that sought before, because it may have fetched then', () => {
    scenario.send(writer, key, sent)
    scenario.assign(surveyor, [key], 'beginning')
    scenario.lookUp(writer, key, 2)
    scenario.poll(surveyor, key, [[1, '4.1']])
    readWhatIsLeft([], 4)
    expect(judge()).toEqual([])
  })

  it('does not go back from one look-up to the next', () => {
    scenario.lookUp(surveyor, key, 5)
    scenario.lookUp(writer, key, 4)
    expect(judge()).toMatchObject([{ anomaly: 'start-went-back', key, offsets: [4, 5] }])
    scenario = new Scenario()
    scenario.lookUp(surveyor, key, 5)
    scenario.lookUp(writer, 'readings-1', 4)
    scenario.lookUp(surveyor, key, 5)
    expect(judge()).toEqual([])
  })

  it('is also set by the response to a deletion, and does not go back from that', () => {
    const { history } = scenario
    const cleaned = (below: number | undefined, lowWatermark: number) => {
      const value = { key, ...(below === undefined ? {} : { below }) }
      history.ok(history.invoke(surveyor, 'delete-records', { value }), { ...value, lowWatermark })
    }
    scenario.send(writer, key, sent)
    cleaned(3, 3)
    cleaned(undefined, 4)
    expect(judge().filter(({ anomaly }) => anomaly !== 'unseen')).toEqual([])
    scenario.lookUp(writer, key, 2)
    expect(anomalies()).toContain('start-went-back')
    expect(anomalies([deletion(key, 2, 4)])).not.toContain('start-went-back')
    cleaned(6, 5)
    expect(anomalies()).toContain('deletion-fell-short')
  })

  it('may be stale in a lookup that began before a newer one ended', () => {
    const { history } = scenario
    const slow = history.invoke(writer, 'earliest-offsets', { value: [] })
    scenario.lookUp(surveyor, key, 5)
    history.ok(slow, [{ key, offset: 4 }])
    expect(judge()).toEqual([])
  })

  it('may go back in a crash, and what is read between the two is excused', () => {
    scenario.send(writer, key, sent)
    scenario.lookUp(surveyor, key, 3)
    scenario.lookUp(surveyor, key, 1)
    scenario.assign(surveyor, [key], 'beginning')
    scenario.poll(surveyor, key, [[1, '4.1']])
    readWhatIsLeft([], 4)
    expect(anomalies()).toEqual(['start-went-back', 'read-below-start'])
    expect(anomalies([deletion(key, 1, 3)])).toEqual([])
    expect(anomalies([deletion(key, 2, 3)])).toEqual(['start-went-back', 'read-below-start'])
    expect(anomalies([deletion('readings-1' as Key, 1, 3)])).toHaveLength(2)
    // The records were gone again before anybody asked.
    expect(anomalies([deletion(key, 1, 3, 0)])).toHaveLength(2)
  })

  it('excuses nothing in a workload that keeps everything', () => {
    scenario.send(writer, key, sent)
    readWhatIsLeft([[3, '4.3']], 3)
    const findings = judgeHistory(messaging, scenario.history.operations)
    expect(findings.map(({ anomaly }) => anomaly)).toContain('lost-write')
  })
})

describe('a run in which topics expire', () => {
  const settings = { 'internal.segment.bytes': '600', 'retention.bytes': '700', 'retention.ms': '-1' }
  const topics = [{ name: 'readings', partitions: 1, settings }]
  const at = (atMs: number, actor: string, kind: string, count: number) => ({
    atMs,
    actor,
    kind,
    count,
    topic: 'readings',
    partition: 0,
  })
  const run = (operations: readonly Omit<PlannedOperation, 'id'>[]) =>
    simulate(expiringEvents, { topics, operations: operations.map((operation, id) => ({ id, ...operation })) }, 1)
  const writing = Array.from({ length: 12 }, (_, burst) => at(200 + burst * 300, 'producer-0', 'send-idempotent', 12))

  it('lets a cleaner delete records up to the end of the log, and no further', async () => {
    const cleanings = [
      at(1000, 'cleaner', 'delete', 3),
      at(2000, 'cleaner', 'delete-all', 1),
      at(2001, 'cleaner', 'delete', 999),
    ]
    const history = await run([...writing, ...cleanings])
    const ended = history.filter(({ f, type }) => f === 'delete-records' && type !== 'invoke')
    expect(ended.map(({ type, error }) => error ?? type)).toEqual(['ok', 'ok', 'OFFSET_OUT_OF_RANGE'])
    expect(judgeHistory(expiringEvents, history, { cleanup })).toEqual([])
  })

  it('lets a lagging consumer find its position deleted and continue at the log start', async () => {
    const history = await run([...writing, at(0, 'laggard-0', 'lag', 2), at(3800, 'laggard-0', 'lag', 3)])
    const laggard = history.findLast(({ f, type, process }) => f === 'poll' && type === 'ok' && process === 1)
    const polls = history.filter(
      (operation): operation is OperationOf<'poll'> => operation.f === 'poll' && operation.process === laggard?.process,
    )
    const offsets = polls.flatMap(({ value }) => value.map(({ offset }) => offset))
    const jumps = offsets.slice(1).filter((offset, index) => offset > offsets[index]! + 1)
    expect(jumps).toHaveLength(1)
    expect(judgeHistory(expiringEvents, history, { cleanup })).toEqual([])
  })

  it('leaves the records that retention keeps, and reports where they begin', async () => {
    const history = await run([...writing, at(1000, 'surveyor', 'survey', 2), at(3900, 'surveyor', 'go-back', 2)])
    const earliest = lastEarliestOffsets(history).get('readings-0')
    const offsets = history.flatMap((operation) =>
      operation.f === 'send' && operation.type === 'ok' ? operation.value.map(({ offset }) => offset!) : [],
    )
    expect(earliest).toBeGreaterThan(20)
    expect(earliest).toBeLessThanOrEqual(Math.max(...offsets))
    expect(judgeHistory(expiringEvents, history, { cleanup })).toEqual([])
  })

  it.each([1, 2, 3, 4, 5, 6])(
    'has topics that lose records by size, time or deletion in every plan (seed %i)',
    (seed) => {
      const { topics: planned, operations } = expiringEvents.generate(chooseBy(seed), 40)
      const isCleaned = operations.some(({ actor }) => actor === 'cleaner')
      for (const topic of planned) {
        const limits = [topic.settings['retention.bytes'], topic.settings['retention.ms']].map(Number)
        expect(isCleaned || Math.max(...limits) >= 0).toBe(true)
        expect(Number(topic.settings['internal.segment.bytes'])).toBeLessThanOrEqual(3000)
      }
    },
  )
})
