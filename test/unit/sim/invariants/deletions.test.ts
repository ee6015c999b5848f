import { beforeEach, describe, expect, test } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { deletionsLast, retention } from '../../../../src/sim/invariants/records/deletions.ts'
import { batch, Judge, orders } from './judge.ts'
import { TimedBroker } from './progress/timed-broker.ts'
import { ReplicasJudge } from './replicas/replicas-judge.ts'

const LAST = 'S1 deletions last'
const STARTS = 'log-start-offset-checkpoint'
const POINTS = 'recovery-point-offset-checkpoint'
const ALLOWED = 'S1 retention deletes what it may'

let judge: Judge

/** Six records in three batches, all of them shown; without any limit to what is kept. */
beforeEach(() => {
  judge = new Judge()
  judge.append(batch({ at: 0, count: 2 }))
  judge.append(batch({ at: 2 }))
  judge.append(batch({ at: 3, count: 3 }))
  judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 6 })
})

/** A deletion is asked for, and answered once the start has moved. */
function deleted(asked: number, movedTo: number, answered = movedTo, errorCode = 0): void {
  const place = { name: 'orders' }
  const request = { topics: [{ ...place, partitions: [{ partitionIndex: 0, offset: asked }] }] }
  const respond = judge.request(1, apis.deleteRecords, request)
  judge.event({ type: 'LogStartMoved', partition: orders, startOffset: movedTo })
  const partitions = [{ partitionIndex: 0, errorCode, lowWatermark: answered }]
  respond({ topics: [{ ...place, partitions }] })
}

describe('S1: a deletion of records', () => {
  test('goes as far as it was asked to, and no further', () => {
    deleted(3, 3)
    expect(judge.broken).toEqual([])
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 4 })
    expect(judge.broken).toEqual([`${ALLOWED}: orders-0 deleted records up to 4 that it must keep`])
  })

  test('may be asked for up to the high watermark', () => {
    deleted(-1, 6)
    expect(judge.broken).toEqual([])
  })

  test('that was refused excuses no later deletion', () => {
    deleted(1000, 0, -1, 1)
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
    expect(judge.broken).toEqual([`${ALLOWED}: orders-0 deleted records up to 2 that it must keep`])
  })

  test('with another negative offset deletes nothing', () => {
    deleted(-2, 6, -1, 1)
    expect(judge.broken).toEqual([`${ALLOWED}: orders-0 deleted records up to 6 that it must keep`])
  })

  test('must return the start of the log, and no less than the requested offset', () => {
    deleted(3, 2, 3)
    expect(judge.broken).toEqual([
      `${LAST}: DeleteRecords for orders-0 returned the log start offset 3, but the log starts at 2`,
    ])
    judge.broken.length = 0
    deleted(5, 4, 4)
    expect(judge.broken).toEqual([
      `${LAST}: DeleteRecords for orders-0 returned the log start offset 4, but the request was for offset 5`,
    ])
  })

  test.each([
    [[STARTS], false, false],
    [[STARTS, POINTS], false, true],
    [[STARTS, POINTS], true, false],
  ])('is undone only by flipped bits in both checkpoints (%s, overwritten: %s)', (files, isOverwritten, isExcused) => {
    deleted(3, 3)
    for (const file of files) {
      judge.files.set(file, Buffer.from('8\n0\n'))
      judge.model.node(1).rot.applyFlip(file, 0)
    }
    if (isOverwritten) judge.files.set(STARTS, Buffer.from('0\n1\norders 0 3\n'))
    judge.restart('process-kill')
    judge.loaded(6, { startOffset: 0 })
    const violation = expect.stringContaining(`${LAST}: orders-0 was loaded with log start offset 0`)
    expect(judge.broken).toEqual(isExcused ? [] : [violation])
  })

  test('may be undone by flipped bits in both checkpoints after a clean shutdown too', () => {
    deleted(3, 3)
    for (const file of [STARTS, POINTS]) judge.corrupted(file, 0, true)
    judge.restart('clean')
    judge.loaded(6, { startOffset: 0 })
    expect(judge.broken).toEqual([])
  })

  test.each(['clean', 'process-kill', 'power-loss'] as const)('that was acknowledged is permanent (%s)', (how) => {
    deleted(3, 3)
    judge.flushed(6)
    judge.restart(how)
    judge.loaded(6, { startOffset: 3 })
    expect(judge.broken).toEqual([])
    judge.restart('power-loss')
    judge.loaded(6, { startOffset: 2 })
    expect(judge.broken).toContain(
      `${LAST}: orders-0 was loaded with log start offset 2, although the deletion of records below 3 was acknowledged`,
    )
  })

  test('that failed may be undone by a crash', () => {
    deleted(3, 3, -1, 56)
    judge.restart('process-kill')
    judge.loaded(6)
    expect(judge.broken).toEqual([])
  })
})

test.each([
  [1, []],
  [0, [`${ALLOWED}: orders-0 deleted records up to 2 that it must keep`]],
])(
  'during a swap, retention may overlook a young record only if the cleaner may have removed it (%i)',
  (endOffset, violations) => {
    const broker = new TimedBroker({}, { 'cleanup.policy': 'compact,delete', 'retention.ms': '1000' }, [retention])
    broker.append({ at: 0, timestamp: 2 ** 42 })
    broker.append({ at: 1, timestamp: 0 })
    broker.pass(2000)
    broker.event({ type: 'CleaningBegun', partition: orders, endOffset })
    broker.event({ type: 'StateEntered', state: 'swapping-segments', partition: orders })
    broker.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
    expect(broker.violations).toEqual(violations)
  },
)

test.each([
  ['copied', []],
  ['not copied', [expect.stringContaining('node 2 could be elected, and its log would start at 0 after a crash')]],
])('a candidate whose start offsets have a flipped bit needs their copy (%s)', (kind, violations) => {
  const cluster = new ReplicasJudge([1, 2], [deletionsLast])
  const checkpoint = (node: number, offset: number) =>
    cluster.filesOf(node).set(STARTS, Buffer.from(`0\n1\norders 0 ${offset}\n`))
  cluster.leads(1, 0)
  cluster.follows(2, 0)
  cluster.append([1, 2], { at: 0, count: 3 })
  cluster.adopt(2, { at: 0, count: 3 })
  cluster.high([1, 2], 3)
  for (const node of [1, 2]) cluster.event(node, { type: 'LogStartMoved', partition: orders, startOffset: 3 })
  checkpoint(1, 3)
  checkpoint(2, 1)
  cluster.model.node(2).rot.applyFlip(STARTS, 13)
  if (kind === 'copied') cluster.filesOf(2).set(POINTS, Buffer.from('0\n2\norders 0 3\n#start#orders 0 3\n'))
  const topics = (partition: object) => ({
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, ...partition }] }],
  })
  cluster.said(1, apis.deleteRecords, topics({ offset: 3 }), topics({ errorCode: 0, lowWatermark: 3 }))
  expect(cluster.violations).toEqual(violations)
})
