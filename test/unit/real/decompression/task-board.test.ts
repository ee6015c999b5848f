import { describe, expect, it } from 'vitest'
import { TaskBoard } from '../../../../src/real/decompression/task-board.ts'
import type { Compressed } from '../../../../src/world/background.ts'

const shared = new Uint8Array(new SharedArrayBuffer(200))
const inputOf = (bytes: number): Compressed => ({
  codec: 'lz4',
  bytes: shared.subarray(100, 100 + bytes),
  headerBytes: 0,
  recordCount: 1,
})
const doubled = ({ bytes }: Compressed) => ({ crc32c: 0, plainBytes: 2 * bytes.length, hasKeys: false, min: 0, max: 0 })
const doubles = { thread: 0, shared, find: doubled }
const lengthsIn = (board: TaskBoard, slot: number) => board.collect(slot).map((found) => found?.plainBytes)

describe('a task on the board', () => {
  it('is run before the later ones, whatever its slot', () => {
    const board = new TaskBoard()
    for (const slot of [1, 2, 0]) board.post(slot, [inputOf(5)])
    board.work(doubles)
    expect([0, 1, 2].map((slot) => board.isFinished(slot))).toEqual([false, true, false])
  })

  it('can be taken back only until a thread has claimed it', () => {
    const board = new TaskBoard()
    board.post(0, [inputOf(5)])
    board.post(1, [inputOf(7)])
    expect(board.takeBack(0)).toBe(true)
    board.work({ ...doubles, find: (input) => (board.takeBack(1) ? undefined : doubled(input)) })
    expect(board.takeBack(1)).toBe(false)
    expect(lengthsIn(board, 1)).toEqual([14])
  })

  it('is finished with the findings so far if its own thread dies', () => {
    const board = new TaskBoard()
    board.post(0, [inputOf(1), inputOf(1)])
    board.work(doubles)
    board.collect(0)
    board.post(0, [inputOf(5), inputOf(7)])
    const dies = (input: Compressed) => {
      if (input.bytes.length === 7) throw new Error('died')
      return doubled(input)
    }
    expect(() => board.work({ thread: 1, shared, find: dies })).toThrow('died')
    board.abandon(0)
    expect(board.isFinished(0)).toBe(false)
    board.abandon(1)
    expect(board.isFinished(0)).toBe(true)
    expect(lengthsIn(board, 0)).toEqual([10, undefined])
  })

  it('gets findings for its first 255 inputs, and leaves the next slot alone', () => {
    const board = new TaskBoard()
    board.post(1, [inputOf(7)])
    board.post(
      0,
      Array.from({ length: 300 }, () => inputOf(1)),
    )
    board.work(doubles)
    board.work(doubles)
    expect(lengthsIn(board, 0)).toHaveLength(255)
    expect(lengthsIn(board, 1)).toEqual([14])
  })
})
