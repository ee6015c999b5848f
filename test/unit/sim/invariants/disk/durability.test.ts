import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { checkpointsAreTrue, flushedIsDurable } from '../../../../../src/sim/invariants/disk/durability.ts'
import { batch, concatenated, logName, orders } from '../judge.ts'
import { TimedBroker } from '../progress/timed-broker.ts'

const BYTES = batch({ at: 0 }).length
const segment = (base: number) => logName(orders, base).slice(orders.length + 1)
const checkpoint = (offset: number) => new TextEncoder().encode(`0\n1\norders 0 ${offset}\n`)

/** Offsets 0 and 1 are in one segment, 2 and 3 in one each. `synced` has the number of durable batches of each segment. */
function written(synced: Readonly<Record<number, number>>, stale: Readonly<Record<number, number>> = {}): TimedBroker {
  const broker = new TimedBroker({}, {}, [flushedIsDurable, checkpointsAreTrue])
  for (const at of [0, 1, 2, 3]) broker.append({ at })
  broker.files.set(logName(orders, 0), concatenated(batch({ at: 0 }), batch({ at: 1 })))
  for (const at of [2, 3]) broker.files.set(logName(orders, at), batch({ at }))
  const sizes = ([base, count]: [string, number]) =>
    [
      segment(Number(base)),
      { bytes: (count + (stale[Number(base)] ?? 0)) * BYTES, currentBytes: count * BYTES },
    ] as const
  broker.durableFiles.set(orders, new Map(Object.entries(synced).map(sizes)))
  return broker
}

describe('a flush', () => {
  test.each([
    [{ 0: 2, 2: 1 }, 3, undefined],
    [{ 0: 1 }, 1, undefined],
    [{ 0: 1 }, 2, `${segment(0)} is synced only up to offset 1`],
    [{ 0: 2, 2: 0 }, 3, `${segment(2)} is synced only up to offset 2`],
  ])('with %j synced, up to %i: %s', (synced, endOffset, problem) => {
    const broker = written(synced)
    broker.event({ type: 'LogFlushed', partition: orders, endOffset })
    expect(broker.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
  })
})

test.each([
  [{}, []],
  [{ 3: 1 }, [expect.stringContaining(`a power loss would restore the old ${segment(3)}`)]],
])('a truncation is durable before the next append (stale batches: %j)', (stale, violations) => {
  const broker = written({ 0: 2, 2: 1, 3: 0 }, stale)
  broker.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
  broker.append({ at: 3 })
  expect(broker.violations).toEqual(violations)
})

describe('a checkpoint', () => {
  test('has no recovery point above the flushed end, or above an index that is not synced', () => {
    const broker = written({ 0: 2, 2: 1, 3: 1 })
    broker.files.set('recovery-point-offset-checkpoint', checkpoint(3))
    broker.model.applyInspection(1)
    expect(broker.violations.splice(0)).toEqual([expect.stringContaining('is 3, but it is flushed only up to 0')])
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 3 })
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual([])
    broker.files.set(logName(orders, 0, 'index'), new Uint8Array(8))
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual([expect.stringContaining('00.index of orders-0 without recovery')])
  })

  test('may be inside a gap that begins at the end of a segment whose index is not synced', () => {
    const broker = written({ 0: 2, 2: 1, 3: 1 })
    broker.files.set('recovery-point-offset-checkpoint', Buffer.from('0\n2\norders 0 3\n#flushed#orders 0 2\n'))
    broker.files.set(logName(orders, 0, 'index'), new Uint8Array(8))
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 3 })
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual([])
  })

  test.each([
    ['index', []],
    ['timeindex', [expect.stringContaining('00.index of orders-0 without recovery')]],
  ])('may be above an offset index that has dropped an entry after a flipped bit (in the %s)', (hit, violations) => {
    const broker = written({ 0: 2, 2: 1, 3: 1 })
    const { rot } = broker.model.node(1)
    broker.files.set(logName(orders, 0, hit), Uint8Array.of(1))
    rot.applyFlip(logName(orders, 0, hit), 0)
    rot.applyStart()
    rot.applyReady()
    broker.files.delete(logName(orders, 0, hit))
    broker.files
      .set('recovery-point-offset-checkpoint', checkpoint(3))
      .set(logName(orders, 0, 'index'), new Uint8Array(8))
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 3 })
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual(violations)
  })

  test.each([
    [0, []],
    [2, [expect.stringContaining('has the offset of the removed log')]],
  ])('has no offset of an earlier log with the same name (%i)', (offset, violations) => {
    const broker = new TimedBroker({}, {}, [checkpointsAreTrue])
    broker.recreateTopic()
    broker.files.set('cleaner-offset-checkpoint', checkpoint(offset))
    broker.recreateTopic()
    expect(broker.violations.slice(0, 1)).toEqual(violations)
  })

  function withStart(offset: number, copy: number) {
    const broker = written({})
    broker.files.set('log-start-offset-checkpoint', checkpoint(offset))
    broker.files.set('recovery-point-offset-checkpoint', Buffer.from(`0\n1\n#start#orders 0 ${copy}\n`))
    return broker
  }

  test.each([
    [2, 3],
    [3, 2],
  ])('has the log start offset and its copy before a segment is deleted (%i, %i)', (offset, copy) => {
    const broker = withStart(offset, copy)
    for (const baseOffset of [0, 2]) broker.event({ type: 'SegmentDeleted', partition: orders, baseOffset })
    expect(broker.violations).toEqual([expect.stringContaining('segment 2 of orders-0 was deleted')])
  })

  test.each([
    [2, 2, []],
    [1, 2, [expect.stringContaining('below 2 was acknowledged, but a restart would load the log from 1')]],
    [2, 1, [expect.stringContaining('below 2 was acknowledged, but a restart would load the log from 1')]],
  ])('has the log start offset and its copy before a deletion is acknowledged (%i, %i)', (offset, copy, violations) => {
    const broker = withStart(offset, copy)
    const topics = (partition: object) => ({
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, ...partition }] }],
    })
    broker.request(1, apis.deleteRecords, topics({ offset: 2 }))(topics({ errorCode: 0, lowWatermark: 2 }))
    expect(broker.violations).toEqual(violations)
  })

  test('has the ends of each log after a clean shutdown, whose marker is gone before the next append', () => {
    const broker = written({ 0: 2, 2: 1, 3: 1 })
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 4 })
    broker.files.set('.kafka_cleanshutdown', new Uint8Array(0))
    for (const offset of [4, 3]) {
      broker.files.set('recovery-point-offset-checkpoint', checkpoint(offset))
      broker.event({ type: 'BrokerStopped' })
    }
    broker.durableFiles.set('', new Map([['.kafka_cleanshutdown', { bytes: 0, currentBytes: 0 }]]))
    broker.append({ at: 4 })
    expect(broker.violations).toEqual([
      expect.stringContaining('holds [0, 4), but a clean shutdown has checkpointed [0, 3)'),
      expect.stringContaining('would restore the marker'),
    ])
  })
})
