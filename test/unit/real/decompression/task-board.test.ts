import { describe, expect, it } from 'vitest'
import { outputAt } from '../../../../src/real/decompression/layout.ts'
import { type Decode, TaskBoard } from '../../../../src/real/decompression/task-board.ts'

const memory = new SharedArrayBuffer(outputAt(3))
const inputOf = (bytes: number) => ({ codec: 'lz4', bytes: new Uint8Array(memory, 100, bytes) }) as const
const doubles: Decode = (_codec, { start, end }) => ({
  length: 2 * (end - start),
  findings: { crc32c: 0, deltas: undefined },
})
const lengthsIn = (board: TaskBoard, slot: number) =>
  board.collect(slot, memory).outputs.map((output) => output?.length)

describe('a task on the board', () => {
  it('is run before the later ones, whatever its slot', () => {
    const board = new TaskBoard()
    for (const slot of [1, 2, 0]) board.post(slot, [inputOf(5)])
    board.work(0, doubles)
    expect([0, 1, 2].map((slot) => board.isFinished(slot))).toEqual([false, true, false])
  })

  it('can be taken back only until a thread has claimed it', () => {
    const board = new TaskBoard()
    board.post(0, [inputOf(5)])
    board.post(1, [inputOf(7)])
    expect(board.takeBack(0)).toBe(true)
    board.work(0, (...given) => (board.takeBack(1) ? undefined : doubles(...given)))
    expect(board.takeBack(1)).toBe(false)
    expect(lengthsIn(board, 1)).toEqual([14])
  })

  it('is finished with the outputs so far if its own thread dies', () => {
    const board = new TaskBoard()
    board.post(0, [inputOf(1), inputOf(1)])
    board.work(0, doubles)
    board.collect(0, memory)
    board.post(0, [inputOf(5), inputOf(7)])
    const dies: Decode = (codec, input, ...rest) => {
      if (input.end - input.start === 7) throw new Error('died')
      return doubles(codec, input, ...rest)
    }
    expect(() => board.work(1, dies)).toThrow('died')
    board.abandon(0)
    expect(board.isFinished(0)).toBe(false)
    board.abandon(1)
    expect(board.isFinished(0)).toBe(true)
    expect(lengthsIn(board, 0)).toEqual([10, undefined])
  })

  it('gets outputs for its first 255 inputs, and leaves the next slot alone', () => {
    const board = new TaskBoard()
    board.post(1, [inputOf(7)])
    board.post(
      0,
      Array.from({ length: 300 }, () => inputOf(1)),
    )
    board.work(0, doubles)
    board.work(0, doubles)
    expect(lengthsIn(board, 0)).toHaveLength(255)
    expect(lengthsIn(board, 1)).toEqual([14])
  })
})
