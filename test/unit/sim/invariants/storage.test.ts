import { describe, expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { encodeEndTxnMarker } from '../../../../src/protocol/control-records.ts'
import { assignOffsets } from '../../../../src/protocol/record-batch-patch.ts'
import { batch, concatenated, Judge, logName, orders, positionsOf } from './judge.ts'

const S20 = 'S20 storage refinement'

/** Two segments: batches at [0, 2) and [2, 3); then at 3 and 4. Two producers. */
function written(): Judge {
  const judge = new Judge()
  judge.append(batch({ at: 0, count: 2, producer: 4, sequence: 0 }))
  judge.append(batch({ at: 2, producer: 5, sequence: 0 }))
  judge.event({ type: 'SegmentRolled', partition: orders, baseOffset: 3 })
  judge.files.set(logName(orders, 3), new Uint8Array(0))
  judge.append(batch({ at: 3, producer: 4, sequence: 2, leaderEpoch: 2 }))
  judge.append(batch({ at: 4, leaderEpoch: 2 }))
  return judge
}

/** What is found wrong once a file holds something else; `from` gets what it held. */
function foundWith(path: string, change: (from: Uint8Array) => Uint8Array | undefined): readonly string[] {
  const judge = written()
  const changed = change(judge.files.get(path) ?? new Uint8Array(0))
  if (changed === undefined) judge.files.delete(path)
  else judge.files.set(path, changed)
  judge.recomputeAll()
  return judge.broken
}

const firstLog = logName(orders, 0)
const lastLog = logName(orders, 3)
const [, secondAt] = positionsOf(written().files.get(firstLog)!) as [number, number]

describe('S20: the segments on the disk', () => {
  test('hold what was appended, batch after batch', () => {
    expect(foundWith(firstLog, (same) => same)).toEqual([])
  })

  test('have no stray bytes after their batches', () => {
    expect(foundWith(firstLog, (log) => concatenated(log, new Uint8Array(9)))).toEqual([
      `${S20}: orders-0: 9 bytes at offset 3 are not a valid batch`,
    ])
  })

  test('miss nothing: no batch at the end, none in the middle, no segment', () => {
    expect(foundWith(lastLog, (log) => log.subarray(0, positionsOf(log)[1]))).toEqual([
      `${S20}: orders-0: the log on disk ends at 4, but records were appended up to 5`,
    ])
    expect(foundWith(firstLog, (log) => log.subarray(secondAt))).toEqual([`${S20}: orders-0: offset 0 is missing`])
    expect(foundWith(firstLog, (log) => log.subarray(0, secondAt))).toEqual([
      `${S20}: orders-0: a segment starts at 3, but the previous one ends at 2`,
    ])
    expect(foundWith(firstLog, () => undefined)).toEqual([
      `${S20}: orders-0: the log on disk starts at 3, but should have records from 0 on`,
    ])
    expect(foundWith(lastLog, () => undefined)).toEqual([
      `${S20}: orders-0: the log on disk ends at 3, but records were appended up to 5`,
    ])
  })

  test('are checked again if a truncation goes below what was already checked', () => {
    const judge = written()
    judge.recomputeAll()
    judge.files.delete(lastLog)
    judge.files.set(firstLog, judge.files.get(firstLog)!.slice(0, secondAt))
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 2 })
    judge.append(batch({ at: 2, leaderEpoch: 3 }))
    judge.event({ type: 'SegmentRolled', partition: orders, baseOffset: 3 })
    judge.files.set(lastLog, new Uint8Array(0))
    judge.append(batch({ at: 3, leaderEpoch: 3 }))
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
  })

  test('hold nothing that was never appended, and nothing that has changed', () => {
    expect(foundWith(lastLog, (log) => concatenated(log, batch({ at: 5 })))).toEqual([
      `${S20}: orders-0: offset 5 was never appended`,
    ])
    const other = batch({ at: 2, producer: 5, sequence: 0, value: 'x' })
    expect(foundWith(firstLog, (log) => concatenated(log.subarray(0, secondAt), other))).toEqual([
      `${S20}: orders-0: offset 2 differs from what was appended`,
    ])
  })

  test('may begin where retention left them', () => {
    const judge = written()
    judge.retention = { retentionMs: 0, retentionBytes: -1 }
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 5 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 3 })
    judge.event({ type: 'SegmentDeleted', partition: orders, baseOffset: 0 })
    judge.files.delete(firstLog)
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
  })
})

describe('S20: the indexes', () => {
  const offsetIndex = (...entries: readonly (readonly [number, number])[]) => {
    const view = new DataView(new ArrayBuffer(entries.length * 8))
    for (const [at, [offset, position]] of entries.entries()) {
      view.setInt32(at * 8, offset)
      view.setInt32(at * 8 + 4, position)
    }
    return foundWith(logName(orders, 0, 'index'), () => new Uint8Array(view.buffer))
  }
  const timeIndex = (...entries: readonly (readonly [number, number])[]) => {
    const view = new DataView(new ArrayBuffer(entries.length * 12))
    for (const [at, [timestamp, offset]] of entries.entries()) {
      view.setBigInt64(at * 12, BigInt(timestamp))
      view.setInt32(at * 12 + 8, offset)
    }
    return foundWith(logName(orders, 0, 'timeindex'), () => new Uint8Array(view.buffer))
  }

  test('of offsets have the last offset and the position of a batch, in rising order', () => {
    expect([offsetIndex(), offsetIndex([1, 0], [2, secondAt]), offsetIndex([2, secondAt])]).toEqual([[], [], []])
    for (const wrong of [
      [[0, 0]],
      [[2, 0]],
      [[2, secondAt + 1]],
      [
        [2, secondAt],
        [2, secondAt],
      ],
      [
        [0, 0],
        [0, 0],
      ],
    ]) {
      expect(offsetIndex(...(wrong as [number, number][]))).toEqual([
        expect.stringMatching(
          /^S20 storage refinement: orders-0: the offset index of segment 0 maps offset \d to position/,
        ),
      ])
    }
  })

  test('of times have the batch that first reaches each largest timestamp, in rising order', () => {
    expect([timeIndex(), timeIndex([1000, 1], [1002, 2]), timeIndex([1002, 2])]).toEqual([[], [], []])
    for (const wrong of [
      [[1000, 2]],
      [[1002, 1]],
      [[0, 0]],
      [
        [1002, 2],
        [1000, 1],
      ],
    ]) {
      expect(timeIndex(...(wrong as [number, number][]))).toEqual([
        expect.stringMatching(
          /^S20 storage refinement: orders-0: the time index of segment 0 maps timestamp \d+ to offset \d/,
        ),
      ])
    }
  })

  test('have whole entries', () => {
    const nine = () => new Uint8Array(9)
    expect(foundWith(logName(orders, 3, 'index'), nine)).toEqual([
      `${S20}: orders-0: the offset index of segment 3 has 9 bytes`,
    ])
    expect(foundWith(logName(orders, 3, 'timeindex'), nine)).toEqual([
      `${S20}: orders-0: the time index of segment 3 has 9 bytes`,
    ])
  })
})

describe('S20: a producer snapshot', () => {
  type Entry = readonly [producer: number, epoch: number, lastSequence: number, lastOffset: number]
  const four: Entry = [4, 0, 1, 1]
  const five: Entry = [5, 0, 0, 2]
  const snapshot = (...entries: readonly Entry[]) => {
    const bytes = new Uint8Array(10 + 46 * entries.length)
    const view = new DataView(bytes.buffer)
    view.setInt16(0, 1)
    view.setInt32(6, entries.length)
    for (const [index, [producer, epoch, lastSequence, lastOffset]] of entries.entries()) {
      const at = 10 + 46 * index
      view.setBigInt64(at, BigInt(producer))
      view.setInt16(at + 8, epoch)
      view.setInt32(at + 10, lastSequence)
      view.setBigInt64(at + 14, BigInt(lastOffset))
    }
    view.setUint32(2, crc32c(bytes, 6, bytes.length))
    return bytes
  }
  const found = (bytes: Uint8Array, offset = 3) => foundWith(logName(orders, offset, 'snapshot'), () => bytes)

  test('holds the last batch of each producer below it', () => {
    expect(found(snapshot(four, five))).toEqual([])
    expect(found(snapshot(five, four))).toEqual([])
    expect(found(snapshot(four), 2)).toEqual([])
    expect(found(snapshot(), 0)).toEqual([])
  })

  test('omits no producer, and has no wrong entry', () => {
    expect(found(snapshot(four))).toEqual([`${S20}: orders-0: the producer snapshot at 3 lacks producer 5`])
    for (const wrong of [
      [4, 1, 1, 1],
      [4, 0, 2, 1],
      [4, 0, 1, 3],
      [6, 0, 0, 0],
    ] as const) {
      expect(found(snapshot(wrong, five))[0]).toMatch(
        /S20 storage refinement: orders-0: the producer snapshot at 3 has epoch \d, sequence \d at \d/,
      )
    }
  })

  test('has the earlier batches of a producer too, whose retries may follow a restart', () => {
    const foundIn = (...rows: readonly Entry[]) => {
      const judge = new Judge()
      for (const at of [0, 1]) judge.append(batch({ at, producer: 4, sequence: at }))
      judge.files.set(logName(orders, 2, 'snapshot'), snapshot(...rows))
      judge.recomputeAll()
      return judge.broken
    }
    expect(foundIn([4, 0, 0, 0], [4, 0, 1, 1])).toEqual([])
    expect(foundIn([4, 0, 1, 1])).toEqual([expect.stringContaining('lacks the batch of producer 4 at 0')])
  })

  describe('of a compacted log', () => {
    const producer = { producerId: 4, producerEpoch: 0 }
    const marker = encodeEndTxnMarker({ type: 'ABORT', coordinatorEpoch: 0, timestamp: 1000, ...producer }, crc32c)
    assignOffsets(marker, 0, 2, 0)
    const batches = [...[0, 1].map((at) => batch({ at, producer: 4, sequence: at, isTransactional: true })), marker]
    const isAccepted = (kept: readonly number[], rows: readonly Entry[], isRebuilt = true): boolean => {
      const judge = new Judge()
      judge.configure({ 'log.cleanup.policy': 'compact' })
      for (const each of batches) judge.append(each)
      judge.files.set(firstLog, concatenated(...kept.map((at) => batches[at]!)))
      judge.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: 3 })
      const loaded = { partition: orders, startOffset: 0, endOffset: 3, recovered: true, truncatedBytes: 0 }
      if (isRebuilt) judge.event({ type: 'LogLoaded', ...loaded })
      judge.files.set(logName(orders, 3, 'snapshot'), snapshot(...rows))
      judge.recomputeAll()
      expect(judge.broken.filter((line) => !line.includes('the producer snapshot at 3'))).toEqual([])
      return judge.broken.length === 0
    }

    test.each<[string, readonly Entry[], readonly number[], readonly number[]]>([
      ['only the marker of a producer', [[4, 0, -1, -1]], [2], [0, 2]],
      ['an earlier batch as the last one', [[4, 0, 0, 0]], [0, 2], [0, 1, 2]],
      ['no row of a producer', [], [2], [0, 2]],
    ])('may have %s, if it was computed from files that show no more', (_, rows, few, more) => {
      expect([isAccepted(few, rows), isAccepted(more, rows), isAccepted(few, rows, false)]).toEqual([
        true,
        false,
        false,
      ])
    })

    test('may still have a batch that was removed', () => {
      expect(isAccepted([2], [[4, 0, 1, 1]])).toBe(true)
    })
  })

  test('is whole, and not above the end of the log', () => {
    const torn = snapshot(four, five)
    torn[20]! ^= 1
    for (const bad of [torn, new Uint8Array(0), new Uint8Array(9)]) {
      expect(found(bad)).toEqual([`${S20}: orders-0: the producer snapshot at 3 is corrupt`])
    }
    expect(found(snapshot(four, five), 6)).toEqual([
      `${S20}: orders-0: the producer snapshot at 6 is beyond the log end offset 5`,
    ])
  })
})

describe('S20: the leader-epoch checkpoint', () => {
  const found = (...entries: readonly string[]) => {
    const text = ['0', String(entries.length), ...entries, ''].join('\n')
    return foundWith(`${orders}/leader-epoch-checkpoint`, () => new TextEncoder().encode(text))
  }

  test('names the first offset of each epoch', () => {
    expect([found(), found('0 0', '2 3')]).toEqual([[], []])
  })

  test('names no epoch that never existed, none before it began, and none past the end', () => {
    for (const wrong of ['1 2', '2 2', '2 6']) {
      const [epoch, offset] = wrong.split(' ')
      const truth = epoch === '1' ? 'no record has that epoch' : 'its first record is at 3'
      expect(found(wrong)).toEqual([
        `${S20}: orders-0: the leader-epoch checkpoint says that epoch ${epoch} starts at ${offset}, but ${truth}`,
      ])
    }
  })

  const inspect = (judge: Judge, text: string) => {
    judge.files.set(`${orders}/leader-epoch-checkpoint`, new TextEncoder().encode(text))
    judge.recomputeAll()
    return judge.broken
  }

  test.each(['lost', 'truncated'])('may keep an epoch that was %s in a crash, until the next flush', (how) => {
    const judge = written()
    if (how === 'truncated') judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    judge.restart('power-loss')
    judge.files.set(lastLog, new Uint8Array(0))
    judge.loaded(3)
    judge.ready()
    judge.append(batch({ at: 3, leaderEpoch: 4 }))
    expect(inspect(judge, '0\n2\n0 0\n2 3\n')).toEqual([])
    judge.flushed(4)
    expect(inspect(judge, '0\n2\n0 0\n2 3\n')[0]).toContain('no record has that epoch')
  })

  test('may have an epoch resume after a gap that was copied into an emptied log', () => {
    const judge = written()
    judge.configure({ 'log.cleanup.policy': 'compact,delete', 'log.retention.ms': 0 })
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 5 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 5 })
    judge.replica().role = 'follower'
    judge.append(batch({ at: 8, leaderEpoch: 2 }))
    expect(inspect(judge, '0\n1\n2 8\n')).toEqual([])
  })
})

describe('S20: the leader-epoch checkpoint of a log that is being truncated', () => {
  const found = (more?: 'appended') => {
    const judge = written()
    judge.event({ type: 'LogTruncated', partition: orders, endOffset: 3 })
    judge.files.set(lastLog, new Uint8Array(0))
    if (more === 'appended') judge.append(batch({ at: 3, leaderEpoch: 4 }))
    judge.files.set(`${orders}/leader-epoch-checkpoint`, new TextEncoder().encode('0\n2\n0 0\n2 3\n'))
    judge.recomputeAll()
    return judge.broken
  }

  test('may name truncated epochs, until something is appended there', () => {
    expect(found()).toEqual([])
    expect(found('appended')).toEqual([
      `${S20}: orders-0: the leader-epoch checkpoint says that epoch 2 starts at 3, but no record has that epoch`,
    ])
  })
})

test('S20: the leader-epoch checkpoint of a log that restarts may name its earlier epochs', () => {
  const judge = written()
  judge.event({ type: 'LogBegunAnew', partition: orders, offset: 9 })
  for (const name of judge.files.keys()) judge.files.delete(name)
  judge.files.set(`${orders}/00000000000000000009.log`, new Uint8Array(0))
  judge.files.set(`${orders}/leader-epoch-checkpoint`, new TextEncoder().encode('0\n2\n0 0\n2 3\n'))
  judge.recomputeAll()
  expect(judge.broken).toEqual([])
})

describe('S20: the leader-epoch checkpoint of a log whose start moved', () => {
  /** What is found wrong of an entry for epoch 0, whose batches began at 0, once the log begins at 2. */
  const found = (startOffset: number) => {
    const judge = written()
    judge.retention = { retentionMs: 0, retentionBytes: -1 }
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 5 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
    const text = `0\n1\n0 ${startOffset}\n`
    judge.files.set(`${orders}/leader-epoch-checkpoint`, new TextEncoder().encode(text))
    judge.recomputeAll()
    return judge.broken
  }

  test('may lag behind the start, because it is written with the next flush', () => {
    expect([found(0), found(1), found(2)]).toEqual([[], [], []])
  })

  test('has the new start after a load, or after a flush that began after the move', () => {
    const foundAfter = (startOffset: number, happen: (judge: Judge) => void) => {
      const judge = written()
      judge.retention = { retentionMs: 0, retentionBytes: -1 }
      judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 5 })
      judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
      happen(judge)
      const text = `0\n2\n0 ${startOffset}\n2 3\n`
      judge.files.set(`${orders}/leader-epoch-checkpoint`, new TextEncoder().encode(text))
      judge.recomputeAll()
      return judge.broken
    }
    const flushes = (count: number) => (judge: Judge) => {
      for (let flush = 1; flush <= count; flush++) judge.flushed(2 + flush)
    }
    const load = (judge: Judge) => {
      judge.restart('process-kill')
      judge.loaded(5, { startOffset: 2 })
      judge.ready()
    }
    expect([foundAfter(0, flushes(1)), foundAfter(2, flushes(2)), foundAfter(2, load)]).toEqual([[], [], []])
    const stale = `${S20}: orders-0: the leader-epoch checkpoint has epoch 0 starting at 0, although the log start offset was 2 before the last flush`
    expect([foundAfter(0, flushes(2)), foundAfter(0, load)]).toEqual([[stale], [stale]])
  })

  test('names no offset above the start for an epoch that began before it', () => {
    expect(found(3)).toEqual([
      `${S20}: orders-0: the leader-epoch checkpoint says that epoch 0 starts at 3, but its first record is at 0`,
    ])
  })
})

describe('S20: a start that assumes a clean shutdown', () => {
  test('is right if nothing was appended since the shutdown began', () => {
    const judge = written()
    judge.restart('clean')
    judge.loaded(5)
    judge.ready()
    judge.restart('clean')
    expect(judge.broken).toEqual([])
  })

  test('is wrong if records were appended and the process was then killed', () => {
    const judge = written()
    judge.model.apply({ type: 'ProcessEnded', node: 1, how: 'process-kill' })
    judge.event({ type: 'BrokerStarting', clean: true })
    expect(judge.broken).toEqual([
      `${S20}: the broker assumes a clean shutdown, although records were appended after the last one`,
    ])
  })

  test('is right if the restart of a log appended its first batch during the shutdown, which flushes it', () => {
    const judge = written()
    judge.event({ type: 'LogsClosing' })
    judge.append(batch({ at: 5, leaderEpoch: 2 }))
    judge.model.apply({ type: 'ProcessEnded', node: 1, how: 'clean' })
    judge.event({ type: 'BrokerStarting', clean: true })
    expect(judge.broken).toEqual([])
  })
})

describe('the disk is checked', () => {
  const damage = (judge: Judge) => judge.files.set(lastLog, concatenated(judge.files.get(lastLog)!, new Uint8Array(5)))

  test('after a segment was rolled, between events, once the broker serves', () => {
    const judge = written()
    damage(judge)
    Object.assign(judge.node, { isServing: false })
    judge.afterEvents(3)
    expect(judge.reads).toEqual([])
    judge.ready()
    judge.afterEvents(1)
    expect(judge.broken).toHaveLength(1)
    judge.afterEvents(100)
    expect(judge.broken).toHaveLength(1)
  })

  test('every few thousand events, for what was written since', () => {
    const judge = written()
    judge.afterEvents(1)
    judge.append(batch({ at: 5, leaderEpoch: 2 }))
    damage(judge)
    judge.afterEvents(4000)
    expect(judge.broken).toEqual([])
    judge.afterEvents(97)
    expect(judge.broken).toHaveLength(1)
  })

  test('without reading a finished, correct segment again in the same incarnation', () => {
    const judge = written()
    judge.afterEvents(1)
    expect(judge.reads).toEqual([firstLog, lastLog])
    judge.recomputeAll()
    expect(judge.reads.slice(2)).toEqual([lastLog])
    judge.restart('process-kill')
    judge.loaded(5)
    judge.reads.length = 0
    judge.ready()
    expect(judge.reads).toEqual([firstLog, lastLog])
  })

  test('except for directories of no partition, and those set aside as stray', () => {
    const judge = written()
    judge.files.set('orders-0.0-stray/00000000000000000000.log', new Uint8Array(5))
    judge.files.set('notes/readme.txt', new Uint8Array(5))
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
  })
})
