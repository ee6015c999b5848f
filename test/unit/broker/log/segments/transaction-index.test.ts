import { beforeEach, describe, expect, it } from 'vitest'
import { findAborted } from '../../../../../src/broker/log/producers/aborted-transactions.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'
import type { Segment } from '../../../../../src/broker/log/segments/segment.ts'
import { TransactionIndex } from '../../../../../src/broker/log/segments/transaction-index.ts'
import { hex } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'

const PATH = 'index'
/** Gives blocks of 480 entries. */
const READ_BYTES = 4 * 480 * 34
let machine: SimulatedMachine
let index: TransactionIndex

beforeEach(() => {
  machine = new SimulatedMachine()
  index = new TransactionIndex(machine.world.disk, PATH, READ_BYTES)
})

/** Transactions of ten offsets each; every tenth began a hundred before. */
function entry(number: number) {
  const firstOffset = number % 10 === 9 ? 10 * number - 90 : 10 * number
  const lastStableOffset = 10 * (number + 1) - (number % 10 === 9 ? 0 : 10 * (number % 10) + 9)
  return { producerId: 4000 + number, firstOffset, lastOffset: 10 * number + 9, lastStableOffset }
}

function appendAll(count: number): void {
  for (let number = 0; number < count; number++) index.append(entry(number))
}

async function numbersWithin(fromOffset: number, endOffset: number): Promise<number[]> {
  const segments = [{ baseOffset: 0, endOffset: Infinity, transactions: index }] as unknown as Segment[]
  const found = await machine.run(
    new Promise<readonly { producerId: number }[]>((resolve, reject) => {
      findAborted({ rules: logRules, segments, fromOffset, endOffset }, (error, aborted) => {
        machine.world.promises.mark()
        if (error === undefined) resolve(aborted)
        else reject(error)
      })
    }),
  )
  return found.map(({ producerId }) => producerId - 4000)
}

const expected = (count: number, fromOffset: number, endOffset: number): number[] =>
  Array.from({ length: count }, (_, number) => number).filter(
    (number) => entry(number).lastOffset >= fromOffset && entry(number).firstOffset < endOffset,
  )

describe('the index of aborted transactions', () => {
  it('has the layout of Kafka, and no file before its first entry', () => {
    expect(index.file).toBeUndefined()
    expect(machine.names('')).toEqual([])
    index.append({ producerId: 4000, firstOffset: 16, lastOffset: 258, lastStableOffset: 259 })
    expect(hex(machine.peek(PATH))).toBe(
      '0000' + '0000000000000fa0' + '0000000000000010' + '0000000000000102' + '0000000000000103',
    )
  })

  it('finds what overlaps a range, however many there are', async () => {
    const count = 2500
    appendAll(count)
    for (const [from, end] of [
      [0, 25_000],
      [0, 1],
      [4805, 4806],
      [12_000, 12_100],
      [24_995, 30_000],
      [25_000, 30_000],
      [24_000, 24_010],
    ] as const) {
      expect(await numbersWithin(from, end), `${from} to ${end}`).toEqual(expected(count, from, end))
    }
  })

  it('reads only entries that may be in the range', async () => {
    appendAll(2500)
    let reads = 0
    machine.node.disk.injector = ({ kind }) => {
      if (kind === 'read') reads++
      return undefined
    }
    await numbersWithin(100, 200)
    await numbersWithin(25_000, 26_000)
    expect(reads).toBe(1)
  })

  it.each([0, 1, 479, 480, 481, 1200])('truncated after %i transactions has no trace of later ones', async (kept) => {
    appendAll(1300)
    await machine.run(index.truncate(machine.world, 10 * kept))
    expect(machine.peek(PATH).length).toBe(34 * kept)
    expect(await numbersWithin(0, 13_000)).toEqual(expected(kept, 0, 13_000))
    index.append(entry(1300))
    expect(await numbersWithin(12_990, 14_000)).toEqual([1300])
  })

  it('removes an entry whose marker was not written', async () => {
    appendAll(480)
    index.append(entry(480))()
    expect(machine.peek(PATH).length).toBe(34 * 480)
    index.append(entry(481))()
    index.append(entry(480))
    expect(await numbersWithin(4700, 5000)).toEqual(expected(481, 4700, 5000))
  })

  it('is read after a restart, and rejected if it is invalid', async () => {
    appendAll(1000)
    const loaded = async (fromOffset = 0, endOffset = 10_000): Promise<boolean> => {
      index = new TransactionIndex(machine.world.disk, PATH, READ_BYTES)
      index.open()
      return machine.run(index.load(machine.world, fromOffset, endOffset))
    }
    expect(await loaded()).toBe(true)
    expect(await numbersWithin(0, 10_000)).toEqual(expected(1000, 0, 10_000))
    expect(await loaded(50)).toBe(false)
    expect(await loaded(0, 9_999)).toBe(false)
    index.file!.append([new Uint8Array(20)])
    expect(await loaded()).toBe(false)
    index.file!.append([new Uint8Array(14)])
    expect(await loaded()).toBe(false)
  })
})
