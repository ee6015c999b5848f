import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { LogConfig } from '../../src/broker/config/topic-settings.ts'
import { ProducerState } from '../../src/broker/log/producers/producer-state.ts'
import { logRules } from '../../src/broker/log/rules.ts'
import type { AbortedTransaction } from '../../src/broker/log/segments/transaction-index.ts'
import { encodeEndTxnMarker } from '../../src/protocol/control-records.ts'
import { COMPRESSIONS, nextSequence } from '../../src/protocol/record-batch.ts'
import { compressBatch } from '../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import { simCodecs } from '../../src/sim/devices/sim-codecs.ts'
import { amount } from '../support/amount.ts'
import { beginCleaning } from '../support/broker/cleaner-fixture.ts'
import { configOf, flush } from '../support/broker/log-fixture.ts'
import { CompactionModel, storedBatch } from './compaction-model.ts'
import { StoredLog } from './stored-log.ts'

const DELETE_RETENTION_MS = 1000
/** Producers from here on write in transactions; 0 is not idempotent. */
const FIRST_TRANSACTIONAL = 2

const record = fc.record({
  key: fc.nat(5),
  value: fc.option(fc.nat(60), { freq: 3 }),
  timestamp: fc.integer({ min: 1000, max: 9000 }),
})
const interruption = fc.option(
  fc.record({ events: fc.nat(60), how: fc.constantFrom('kill' as const, 'powerLoss' as const) }),
  { freq: 3 },
)
const operation = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      producer: fc.nat(3),
      records: fc.array(record, { minLength: 1, maxLength: 4 }),
      codec: fc.constantFrom('none' as const, 'none' as const, ...COMPRESSIONS),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('end-transaction' as const),
      producer: fc.integer({ min: FIRST_TRANSACTIONAL, max: 3 }),
      type: fc.constantFrom('ABORT' as const, 'COMMIT' as const),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('clean' as const),
      /** Keys that its memory holds. */
      keys: fc.constantFrom(1, 3, 100),
      bufferBytes: fc.constantFrom(1, 200, 10_000),
      interruption,
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('wait' as const), ms: fc.constantFrom(10, 500, 1500) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('restart' as const),
      how: fc.constantFrom('stop' as const, 'kill' as const, 'powerLoss' as const),
    }),
  },
)
type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never

const config: fc.Arbitrary<LogConfig> = fc
  .record({
    segmentBytes: fc.constantFrom(200, 600, 2 ** 20),
    indexIntervalBytes: fc.constantFrom(0, 300),
    fileDeleteDelayMs: fc.constantFrom(0, 60_000),
  })
  .map((drawn) => ({
    ...configOf({ 'cleanup.policy': 'compact', 'delete.retention.ms': String(DELETE_RETENTION_MS) }),
    ...drawn,
  }))

class CompactionRun {
  readonly #stored: StoredLog
  readonly #model = new CompactionModel(DELETE_RETENTION_MS)

  constructor(seed: number, config: LogConfig) {
    this.#stored = new StoredLog(seed, config)
  }

  async run(operations: readonly Operation[]): Promise<void> {
    await this.#stored.machine.run(this.#stored.open())
    for (const operation of operations) {
      await this.#perform(operation)
      await this.#verify()
    }
    await this.#restart('kill')
    await this.#verify()
  }

  async #perform(operation: Operation): Promise<void> {
    switch (operation.kind) {
      case 'append':
        return this.#append(operation)
      case 'end-transaction': {
        const { producer: producerId, type } = operation
        if (this.#model.openSince(producerId) === undefined) return
        const ended = { type, producerId, producerEpoch: 0, coordinatorEpoch: 1, timestamp: 5000 }
        return this.#write(encodeEndTxnMarker(ended, simCodecs.crc32c))
      }
      case 'clean':
        return this.#clean(operation)
      case 'wait': {
        const { clock, promises } = this.#stored.machine.world
        const passed = new Promise((resolve) => {
          clock.setTimer(operation.ms * 1000, () => resolve(promises.mark()))
        })
        await this.#stored.machine.run(passed)
        return
      }
      case 'restart':
        return this.#restart(operation.how)
    }
  }

  #append({ producer, records, codec }: Extract<Operation, { kind: 'append' }>): void {
    const last = this.#model.lastOf(producer)
    const baseSequence = last === undefined ? 0 : nextSequence(last.baseSequence, last.lastOffset - last.baseOffset + 1)
    const isTransactional = producer >= FIRST_TRANSACTIONAL
    const of = producer === 0 ? {} : { producerId: producer, producerEpoch: 0, baseSequence, isTransactional }
    const inputs = records.map(({ key, value, timestamp }) => ({
      timestamp,
      key: Uint8Array.of(0, 0, 0, key),
      value: value === null ? null : new Uint8Array(value).fill(value),
    }))
    const batch = encodeBatch({ baseOffset: 0, records: inputs, ...of }, simCodecs.crc32c)
    this.#write(codec === 'none' ? batch : compressBatch(batch, simCodecs, codec))
  }

  #write(batch: Uint8Array): void {
    expect(this.#stored.log.append(batch, 0)).toMatchObject({ kind: 'appended', baseOffset: this.#model.endOffset })
    this.#model.append(batch)
  }

  async #clean({ keys, bufferBytes, interruption }: Extract<Operation, { kind: 'clean' }>): Promise<void> {
    const { machine, log } = this.#stored
    this.#model.cleanerBegins(machine.world.clock.wallMs())
    const before = log.cleanedTo
    await flush(machine, log)
    const isCleaning = beginCleaning(machine, log, { mapBytesMax: 24 * (keys + 1), mapLoadFactor: 1, bufferBytes })
    if (isCleaning === undefined) return
    if (interruption === null) {
      expect(await machine.run(isCleaning)).toBe(true)
      expect(log.cleanedTo).toBeGreaterThan(before)
      return
    }
    isCleaning.catch(() => undefined)
    this.#model.cleanerBrokeOff(Math.min(log.segments.at(-1)!.baseOffset, log.lastStableOffset(log.endOffset)))
    await machine.runEvents(interruption.events)
    await this.#restart(interruption.how)
  }

  async #restart(how: 'stop' | 'kill' | 'powerLoss'): Promise<void> {
    const { machine, directory } = this.#stored
    if (how === 'stop') await machine.run(directory.stop())
    const { flushedEnd } = this.#stored.log
    this.#stored.crash(how === 'powerLoss' ? 'powerLoss' : 'kill')
    await this.#stored.comeBack()
    const { endOffset } = this.#stored.log
    if (how !== 'powerLoss') return
    expect(endOffset).toBeGreaterThanOrEqual(flushedEnd)
    this.#model.cut(endOffset)
  }

  async #verify(): Promise<void> {
    const { machine, log } = this.#stored
    expect(machine.halts).toEqual([])
    const { endOffset, cleanedTo } = log
    const lastStableOffset = log.lastStableOffset(endOffset)
    const aborted = await machine.run(
      this.#stored.asked<readonly AbortedTransaction[]>((done) => log.abortedTransactions(0, lastStableOffset, done)),
    )
    const batches = (await this.#stored.readAll()).map(storedBatch)
    const nowMs = machine.world.clock.wallMs()
    this.#model.verify({ batches, aborted, lastStableOffset, endOffset, cleanedTo, nowMs })
    // A replica that copies the log learns of its producers from the batches alone.
    const copied = new ProducerState(logRules)
    for (const { header, marker } of batches) copied.remember(header, marker)
    expect(Math.min(copied.firstUnstableOffset(endOffset) ?? endOffset, endOffset)).toBe(lastStableOffset)
    for (const producers of [log.producers, copied]) {
      const known = new Map(producers.entries().map((entry) => [entry.producerId, entry.batches.at(-1)?.lastOffset]))
      const expected = [1, 2, 3].map((producerId) => this.#model.lastOf(producerId)?.lastOffset)
      expect(
        [1, 2, 3].map((producerId) => known.get(producerId)),
        'last batches of producers',
      ).toEqual(expected)
    }
  }
}

it('compaction preserves what readers get from a log, however its process ends', async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.nat(),
      config,
      fc.array(operation, { minLength: 1, maxLength: 40, size: 'max' }),
      async (seed, config, operations) => {
        await new CompactionRun(seed, config).run(operations)
      },
    ),
    { numRuns: amount(100, 35) },
  )
})
