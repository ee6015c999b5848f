import { describe, expect, test } from 'vitest'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { batch, Judge, logName, orders, safe } from '../invariants/judge.ts'

/** Three batches at [0, 2), [2, 3), [3, 6), flushed to 2, the second answered. */
function written(): Judge {
  const judge = new Judge()
  judge.append(batch({ at: 0, count: 2, producer: 4, sequence: 0 }))
  judge.append(batch({ at: 2, producer: 4, sequence: 2 }))
  judge.append(batch({ at: 3, count: 3 }))
  judge.flushed(2)
  judge.replica(orders).exposedEnd = 3
  return judge
}

describe('the model of a replica', () => {
  test('knows its batches, its ends, and the batch that holds an offset', () => {
    const replica = written().replica()
    expect(replica).toMatchObject({ endOffset: 6, flushedEnd: 2, exposedEnd: 3 })
    const bases = [-1, 0, 1, 2, 3, 5, 6].map((offset) => replica.batchAt(offset)?.header.baseOffset)
    expect(bases).toEqual([undefined, 0, 0, 2, 3, 3, undefined])
  })

  test('keeps batches unchanged, whatever happens to the buffer in which they arrived', () => {
    const judge = new Judge()
    const bytes = batch({ at: 0 })
    const before = bytes.slice()
    judge.append(bytes)
    bytes.fill(0xff)
    expect(judge.replica().batchAt(0)!.bytes).toEqual(before)
  })

  test('that is loaded again with all it had has lost nothing', () => {
    const judge = written()
    judge.restart('process-kill')
    judge.loaded(6)
    expect(judge.replica().batches).toHaveLength(3)
    expect(judge.replica(orders)).toMatchObject({ endOffset: 6, flushedEnd: 6, exposedEnd: 3 })
  })

  test('lowers its high watermark only with a truncation below it', () => {
    const judge = written()
    judge.replica().highWatermark = 2
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    expect(judge.replica().highWatermark).toBe(2)
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 0 })
    expect(judge.replica().highWatermark).toBe(0)
  })

  test('of a recreated topic is not changed by a truncation that the removed log finishes', () => {
    const judge = written()
    const role = { type: 'ReplicaRoleChanged', partition: orders, leaderEpoch: 0, highWatermark: 0 } as const
    judge.event({ ...role, topicId: 'old' as Uuid, role: 'none' })
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 3 })
    judge.event({ ...role, topicId: 'new' as Uuid, role: 'follower' })
    expect(judge.replica()).toMatchObject({ topicId: 'new', startOffset: 0, endOffset: 0 })
  })

  test('that restarts after a snapshot is empty, and continues from there', () => {
    const judge = written()
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 9 })
    const replica = judge.replica(orders)
    const { batches, producers } = replica
    expect([batches, producers.size]).toEqual([[], 0])
    expect(replica).toMatchObject({ startOffset: 9, endOffset: 9, flushedEnd: 9, exposedEnd: 3 })
    judge.files.clear()
    judge.files.set(logName(orders, 9), new Uint8Array(0))
    judge.append(batch({ at: 9 }))
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
    expect(judge.replica().batchAt(9)?.header.baseOffset).toBe(9)
  })

  test('has its batches again if a crash undoes the restart of its log', () => {
    const judge = written()
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 6 })
    judge.restart('process-kill')
    judge.loaded(6)
    expect(judge.replica().batches).toHaveLength(3)
  })

  test('may still name the epochs of the batches that a restart of its log has removed', () => {
    const judge = new Judge()
    judge.append(batch({ at: 0, leaderEpoch: 3 }))
    expect([...judge.replica().epochsLost]).toEqual([])
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 9 })
    expect([...judge.replica().epochsLost]).toEqual([3])
  })

  test.each([
    ['may still name its epochs if a crash interrupts its removal', true, [3]],
    ['names no epoch of a log that was removed completely', false, []],
  ])('%s', (_, isLoaded, epochs) => {
    const judge = new Judge()
    const role = { type: 'ReplicaRoleChanged', partition: orders, topicId: 'id' as Uuid, highWatermark: 0 } as const
    judge.event({ ...role, role: 'leader', leaderEpoch: 3 })
    judge.event({ ...role, role: 'none', leaderEpoch: 3 })
    judge.restart('power-loss')
    if (isLoaded) judge.loaded(0)
    judge.event({ ...role, role: 'follower', leaderEpoch: 4 })
    expect([...judge.replica().epochsLost]).toEqual(epochs)
  })

  test.each([
    [17, []],
    [18, [expect.stringContaining('had log start offset 17 before the restart and 18 after it')]],
  ])('keeps the start of a restarted log if a crash interrupts its removal: loaded from %i', (startOffset, broken) => {
    const judge = new Judge()
    const role = { type: 'ReplicaRoleChanged', partition: orders, topicId: 'id' as Uuid, highWatermark: 0 } as const
    judge.event({ ...role, role: 'follower', leaderEpoch: 0 })
    judge.event({ type: 'LogBegunAnew', partition: orders, offset: 17 })
    judge.event({ ...role, role: 'none', leaderEpoch: 0 })
    judge.restart('process-kill')
    judge.loaded(startOffset, { startOffset })
    expect(judge.broken).toEqual(broken)
  })

  test('does not count a young batch that the cleaner has removed against retention', () => {
    const judge = new Judge()
    judge.retention = { retentionMs: 1000, retentionBytes: -1 }
    const young = batch({ at: 0, timestamp: judge.nowMs })
    const old = batch({ at: 1, timestamp: 0 })
    for (const one of [young, old]) judge.append(one)
    expect(judge.model.deletionReasons.of(judge.replica(), 2)).toBeUndefined()
    judge.files.set(logName(orders, 0), old.slice())
    judge.replica().applySwap(false)
    judge.afterEvents(1)
    expect(judge.model.deletionReasons.of(judge.replica(), 2)).toBe('retention')
  })

  test('that is loaded shorter has lost a suffix', () => {
    const judge = written()
    judge.restart('power-loss')
    judge.loaded(3)
    const replica = judge.replica(orders)
    const { batches } = replica
    expect(batches.map(({ header }) => header.baseOffset)).toEqual([0, 2])
    expect(replica).toMatchObject({ endOffset: 3, flushedEnd: 3, exposedEnd: 3 })
    expect(judge.replica().producers.get(4)!.headers.at(-1)).toMatchObject({ baseSequence: 2, lastOffset: 2 })
  })

  test('adopts batches from the disk that the broker appended but did not report before a crash', () => {
    const judge = written()
    const untold = batch({ at: 6, count: 2, producer: 4, sequence: 3 })
    const told = judge.files.get('orders-0/00000000000000000000.log')!
    judge.files.set('orders-0/00000000000000000000.log', new Uint8Array([...told, ...untold]))
    judge.restart('process-kill')
    judge.loaded(8)
    expect(judge.replica(orders)).toMatchObject({ endOffset: 8 })
    expect(judge.replica().batchAt(7)!.bytes).toEqual(untold)
    expect(judge.replica().producers.get(4)!.headers.at(-1)).toMatchObject({ baseSequence: 3, lastOffset: 7 })
    expect(judge.broken).toEqual([])
  })

  test('knows whether its partition must flush before it acknowledges', () => {
    const judge = new Judge()
    for (const name of [safe, orders]) judge.append(batch({ at: 0 }), name)
    expect([safe, orders].map((name) => judge.replica(name).flushesFirst)).toEqual([true, false])
  })

  test.each([
    { startOffset: 0, endOffset: 6, batches: 3 },
    { startOffset: 10, endOffset: 10, batches: 0 },
  ])(
    'gets discarded batches back only if a crash undoes their own restart: %j',
    ({ startOffset, endOffset, batches }) => {
      const judge = written()
      for (const offset of [10, 20]) judge.event({ type: 'LogBegunAnew', partition: orders, offset })
      judge.restart('process-kill')
      judge.loaded(endOffset, { startOffset })
      expect(judge.replica().batches).toHaveLength(batches)
    },
  )
})

describe('how the last process ended', () => {
  type End = Parameters<Judge['restart']>[0]
  const lastEnd = (...ends: readonly End[]) => {
    const judge = new Judge()
    for (const end of ends) judge.restart(end)
    return judge.node.lastEnd
  }

  test('is the worst end since the logs were last loaded', () => {
    expect(lastEnd()).toBe('none')
    expect(lastEnd('process-kill')).toBe('process-kill')
    expect(lastEnd('process-kill', 'power-loss')).toBe('power-loss')
    expect(lastEnd('power-loss', 'process-kill')).toBe('power-loss')
    expect(lastEnd('failed-sync', 'process-kill')).toBe('failed-sync')
    expect(lastEnd('failed-sync', 'power-loss')).toBe('power-loss')
    expect(lastEnd('power-loss', 'failed-sync')).toBe('power-loss')
    expect(lastEnd('clean', 'process-kill')).toBe('process-kill')
    expect(lastEnd('process-kill', 'clean')).toBe('process-kill')
  })

  test('no longer counts once all logs are loaded', () => {
    const judge = new Judge()
    judge.restart('power-loss')
    judge.ready()
    expect(judge.node.lastEnd).toBe('none')
    judge.restart('clean')
    expect(judge.node.lastEnd).toBe('clean')
  })
})
