/**
 * Runs operations on a log on a simulated disk, beside the model, and holds the two together after each.
 *
 * A life that ends (at its own wish, by a kill or a power loss, perhaps in the middle of an operation) leaves bounds: how
 * much of the log the next life must and may find. The next life's log then becomes the model's truth, within the bounds.
 */

import { expect } from 'vitest'
import { isCompacted, type LogConfig } from '../../src/broker/config/topic-settings.ts'
import type { PartitionLog } from '../../src/broker/log/partition-log.ts'
import type { AbortedTransaction } from '../../src/broker/log/segments/transaction-index.ts'
import { encodeEndTxnMarker } from '../../src/protocol/control-records.ts'
import { batchBytes, batchLastOffset, readBatchHeader } from '../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import { assignOffsets } from '../../src/protocol/record-batch-patch.ts'
import type { SimulatedMachine } from '../support/worlds/simulated-machine.ts'
import { expectBytes, LogModel } from './log-model.ts'
import type { Interruption, Operation } from './log-operations.ts'
import { encodeSent, expectAnswer } from './log-producers.ts'
import { StoredLog } from './stored-log.ts'
import { expectAborted } from './transaction-model.ts'

/** What the next life must and may find. */
interface Bounds {
  readonly endMin: number
  readonly endMax: number
  readonly startMin: number
  readonly startMax: number
  /** The end after a power loss, whenever before the next load is done. */
  readonly flushedEnd: number
}

export class LogRun {
  readonly model = new LogModel()
  readonly #config: LogConfig
  readonly #stored: StoredLog
  #leaderEpoch = 0
  /** The durable start offset. */
  #durableStart = 0

  constructor(seed: number, config: LogConfig) {
    this.#config = config
    this.#stored = new StoredLog(seed, config)
  }

  get machine(): SimulatedMachine {
    return this.#stored.machine
  }

  get log(): PartitionLog {
    return this.#stored.log
  }

  /** Whether the present life found no log and made one. */
  get wasCreated(): boolean {
    return this.#stored.wasCreated
  }

  /** The first life begins. */
  async begin(): Promise<void> {
    await this.machine.run(this.#stored.open())
    this.verify()
  }

  async perform(operation: Operation): Promise<void> {
    switch (operation.kind) {
      case 'append':
        this.#append(operation)
        break
      case 'read':
        await this.#read(operation)
        break
      case 'find':
        expect(await this.#stored.find(operation.timestamp)).toEqual(this.model.find(operation.timestamp))
        break
      case 'find-newest':
        await this.#findNewest()
        break
      case 'end-transaction':
        this.#endTransaction(operation)
        break
      case 'raise-high-watermark':
        this.model.highWatermark = Math.max(this.model.highWatermark, this.#place(operation.to))
        break
      case 'find-aborted':
        await this.#findAborted(operation)
        break
      case 'time-passes':
        await this.machine.runEvents(operation.events)
        break
      default:
        await this.#performLong(operation)
    }
    this.verify()
  }

  /** Everything can be read, and is what was appended. */
  async finish(): Promise<void> {
    await this.machine.runAll()
    this.verify()
    for (const { header } of this.model.batches) {
      if (header.lastOffset < this.model.start) continue
      const offset = Math.max(header.baseOffset, this.model.start)
      await this.#read({ kind: 'read', offset, upTo: this.model.end, maxBytes: 1, atLeastOne: true })
    }
    for (const { timestamp } of this.model.records().slice(-20)) {
      if (timestamp >= 0) expect(await this.#stored.find(timestamp)).toEqual(this.model.find(timestamp))
    }
  }

  /** The life ends: cleanly, or by a kill, perhaps with its recovery point persisted. */
  async leave(before?: 'stop' | 'checkpoint'): Promise<void> {
    if (before === 'stop') await this.machine.run(this.#stored.directory.stop())
    else if (before === 'checkpoint') await this.#checkpoint({})
    this.#stored.crash('kill')
  }

  /** The next life begins, with whatever is there. */
  comeBack(): Promise<void> {
    return this.#stored.comeBack()
  }

  readAll(): Promise<Uint8Array[]> {
    return this.#stored.readAll()
  }

  /** A record more, from a producer that nobody knows. */
  appendOne(): void {
    const { codecs } = this.machine.world
    const batch = encodeBatch({ baseOffset: 0, records: [{ timestamp: 1000, key: null, value: null }] }, codecs.crc32c)
    const end = this.log.endOffset
    const epoch = Math.max(this.#leaderEpoch, this.log.epochs.latest ?? 0) + 1
    expect(this.log.append(batch, epoch)).toMatchObject({ kind: 'appended', baseOffset: end })
  }

  find(timestamp: number): ReturnType<StoredLog['find']> {
    return this.#stored.find(timestamp)
  }

  verify(): void {
    expect(this.machine.halts).toEqual([])
    this.model.verify(this.log, (path) => this.machine.peek(path))
  }

  async #performLong(operation: Extract<Operation, { interruption?: Interruption }>) {
    switch (operation.kind) {
      case 'flush':
        return this.#flush(operation)
      case 'checkpoint':
        return this.#checkpoint(operation)
      case 'retain': {
        const start = this.log.retainedStart(operation.nowMs, this.#place(operation.limit))
        this.#expectRetained(start, operation.nowMs, this.#place(operation.limit))
        return this.#moveStart(start, 'roll', operation.interruption)
      }
      case 'move-start':
        return this.#moveStart(this.#place(operation.at), operation.emptied, operation.interruption)
      case 'truncate':
        return this.#truncate(operation)
      case 'restart':
        return this.#restart(operation)
    }
  }

  #append(operation: Extract<Operation, { kind: 'append' }>): void {
    const batch = encodeSent(this.model, operation, this.machine.world.codecs.crc32c)
    if (batch === undefined) return
    if (operation.nextLeaderEpoch) this.#leaderEpoch++
    const producer = readBatchHeader(batch, 0)
    if (isCompacted(this.#config) && operation.gap > 0 && operation.how === 'next') {
      assignOffsets(batch, 0, this.model.end + operation.gap, this.#leaderEpoch)
      expect(this.log.appendReplicated(batch).kind).toBe('appended')
      return this.model.append(batch)
    }
    const result = this.log.append(batch, this.#leaderEpoch)
    expectAnswer(this.model, batch, operation.how, result)
    if (result.kind === 'appended') {
      const count = producer.lastOffset - producer.baseOffset + 1
      expect(result).toMatchObject({ baseOffset: this.model.end, endOffset: this.model.end + count })
      this.model.append(batch)
    }
  }

  #endTransaction({ producer, type }: Extract<Operation, { kind: 'end-transaction' }>): void {
    const producerEpoch = this.model.batchesOf(producer).at(-1)?.producerEpoch ?? 0
    const ended = { type, producerId: producer, producerEpoch, coordinatorEpoch: 1, timestamp: 2000 }
    const marker = encodeEndTxnMarker(ended, this.machine.world.codecs.crc32c)
    expect(this.log.append(marker, this.#leaderEpoch)).toMatchObject({ kind: 'appended', baseOffset: this.model.end })
    this.model.append(marker)
  }

  async #findAborted({ at, upTo }: Extract<Operation, { kind: 'find-aborted' }>): Promise<void> {
    const stable = this.log.lastStableOffset(this.model.highWatermark)
    const range = [Math.min(this.#place(at), stable), Math.min(this.#place(upTo), stable)] as const
    const told = await this.machine.run(
      this.#stored.asked<readonly AbortedTransaction[]>((done) => this.log.abortedTransactions(...range, done)),
    )
    expectAborted(this.model.batches, this.model.start, range, told)
  }

  async #read(
    operation:
      | Extract<Operation, { kind: 'read' }>
      | { kind: 'read'; offset: number; upTo: number; maxBytes: number; atLeastOne: boolean },
  ): Promise<void> {
    const offset = 'offset' in operation ? operation.offset : this.#place(operation.at)
    const upTo = 'offset' in operation ? operation.upTo : this.#place(operation.upTo)
    const read = { offset, upTo, maxBytes: operation.maxBytes, atLeastOne: operation.atLeastOne }
    const bytes = await this.#stored.read(read)
    expectBytes(bytes, this.model.read(this.log.segments, read), `read ${JSON.stringify(read)}`)
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
      expect(batchLastOffset(bytes, at)).toBeGreaterThanOrEqual(offset)
    }
  }

  async #findNewest(): Promise<void> {
    const found = await this.#stored.findNewest()
    const records = this.model.records()
    const largest = Math.max(-1, ...records.map(({ timestamp }) => timestamp))
    // A start within a segment may hide that segment's newest record; the answer is then allowed to be none.
    const isWithin = this.log.segments[0]!.baseOffset !== this.model.start
    if (found === undefined && isWithin) return
    expect(found).toEqual(largest < 0 ? undefined : this.model.find(largest))
  }

  async #flush({ waits, interruption }: Extract<Operation, { kind: 'flush' }>): Promise<void> {
    const end = this.model.end
    const flushed = this.#stored.asked<void>((done) => this.log.flush(() => done(undefined, undefined)))
    if (interruption !== undefined) return this.#interrupt(flushed, interruption)
    if (!waits) return
    await this.machine.run(flushed)
    expect(this.log.flushedEnd).toBeGreaterThanOrEqual(end)
  }

  async #checkpoint({ interruption }: { interruption?: Interruption }): Promise<void> {
    const start = this.model.start
    const written = this.#stored.asked<void>((done) =>
      this.#stored.directory.checkpoint((error) => done(error, undefined)),
    )
    if (interruption !== undefined) return this.#interrupt(written, interruption)
    await this.machine.run(written)
    this.#durableStart = start
  }

  async #moveStart(start: number, emptied: 'roll' | 'keep', interruption: Interruption | undefined): Promise<void> {
    if (start <= this.log.startOffset) return
    this.log.moveStart(start, emptied)
    this.model.start = start
    this.verify()
    // As a broker does it: what a start has passed is durable before files go.
    this.log.flush(() => this.#stored.directory.removeDeleted(1))
    if (interruption !== undefined) return this.#interrupt(Promise.resolve(), interruption)
    await this.machine.runAll()
    this.#durableStart = start
    const [first, second] = this.log.segments
    expect(first!.baseOffset).toBeLessThanOrEqual(start)
    if (second !== undefined) expect(second.baseOffset).toBeGreaterThan(start)
  }

  #expectRetained(start: number, nowMs: number, limit: number): void {
    const { segments } = this.log
    if (isCompacted(this.#config)) return expect(start).toBe(segments[0]!.baseOffset)
    const gone = segments.filter(({ baseOffset }) => baseOffset < start)
    const kept = segments.slice(gone.length)
    const { retentionMs, retentionBytes } = this.#config
    expect(start).toBe(kept.length === 0 ? this.model.end : kept[0]!.baseOffset)
    if (gone.length > 0) expect(start).toBeLessThanOrEqual(limit)
    const bytes = (of: typeof segments) => of.reduce((sum, segment) => sum + segment.bytes, 0)
    for (const [index, segment] of gone.entries()) {
      const isOld = retentionMs >= 0 && isOlder(segment, nowMs - retentionMs)
      const isMuch = retentionBytes >= 0 && bytes(segments.slice(index + 1)) >= retentionBytes
      expect(isOld || isMuch, `segment ${segment.baseOffset} has a reason to go`).toBe(true)
    }
    const [next] = kept
    if (next === undefined || next.bytes === 0 || next.endOffset > limit) return
    if (retentionMs >= 0) expect(isOlder(next, nowMs - retentionMs) && next.maxTimestamp >= 0).toBe(false)
    if (retentionBytes >= 0) expect(bytes(kept.slice(1))).toBeLessThan(retentionBytes)
  }

  async #truncate({ at, interruption }: Extract<Operation, { kind: 'truncate' }>): Promise<void> {
    const asked = this.#place(at)
    const end = this.model.boundaryAtOrBelow(asked)
    const truncated = this.log.truncate(asked)
    if (interruption !== undefined) return this.#interrupt(truncated, interruption, end)
    await this.machine.run(truncated)
    this.model.cutTo(this.model.start, end, this.#stored.isEmpty)
    expect(this.log.endOffset).toBe(end)
    expect(this.log.flushedEnd).toBeLessThanOrEqual(end)
    // The recovery point that it persists goes with the start.
    if (asked < this.model.end) this.#durableStart = this.model.start
  }

  async #restart({ how, interruption }: Extract<Operation, { kind: 'restart' }>): Promise<void> {
    const isStopped = how === 'stop' || how === 'stop-and-powerLoss'
    let bounds = this.#bounds(this.model.end)
    if (isStopped) {
      const stopped = this.#stored.directory.stop()
      if (interruption !== undefined) return this.#interrupt(stopped, interruption)
      await this.machine.run(stopped)
      const { start, end } = this.model
      const endMin = this.model.certainEnd(end)
      bounds = { endMin, endMax: end, startMin: start, startMax: start, flushedEnd: endMin }
    }
    await this.#crashAndReload(how === 'powerLoss' || how === 'stop-and-powerLoss' ? 'powerLoss' : 'kill', bounds, {
      interruption: isStopped ? undefined : interruption,
    })
    expect(this.#stored.directory.isClean).toBe(isStopped)
  }

  /** Ends the life in the middle of an operation, which cuts the log to `cutTo` if it is a truncation. */
  async #interrupt(under: Promise<unknown>, { events, how }: Interruption, cutTo = this.model.end): Promise<void> {
    under.catch(() => undefined)
    await this.machine.runEvents(events)
    await this.#crashAndReload(how, this.#bounds(cutTo), {})
  }

  #bounds(cutTo: number): Bounds {
    const { start, end } = this.model
    const endMin = this.model.certainEnd(cutTo)
    return {
      endMin,
      endMax: end,
      startMin: this.#durableStart,
      startMax: start,
      flushedEnd: Math.min(this.model.certainEnd(this.log.flushedEnd), endMin),
    }
  }

  async #crashAndReload(
    how: 'kill' | 'powerLoss',
    bounds: Bounds,
    { interruption }: { interruption?: Interruption | undefined },
  ): Promise<void> {
    this.#stored.crash(how)
    let hasLostPower = how === 'powerLoss'
    if (interruption !== undefined) {
      this.machine.startProcess()
      this.#stored.open().catch(() => undefined)
      await this.machine.runEvents(interruption.events * 2)
      this.#stored.crash(interruption.how)
      hasLostPower ||= interruption.how === 'powerLoss'
    }
    await this.#stored.comeBack()
    this.#reconcile(hasLostPower ? { ...bounds, endMin: bounds.flushedEnd } : bounds)
  }

  #reconcile({ endMin, endMax, startMin, startMax }: Bounds): void {
    const { startOffset, endOffset, flushedEnd } = this.log
    if (this.#stored.wasCreated) {
      expect(endMin, 'what was flushed is in a directory that is there').toBe(0)
      this.model.cutTo(0, 0, true)
      this.#durableStart = 0
      return
    }
    expect(startOffset).toBeGreaterThanOrEqual(startMin)
    expect(startOffset).toBeLessThanOrEqual(startMax)
    expect(endOffset, 'nothing that must be there is lost').toBeGreaterThanOrEqual(Math.max(endMin, startOffset))
    expect(endOffset).toBeLessThanOrEqual(Math.max(endMax, startOffset))
    this.model.start = startOffset
    expect(this.model.isBoundary(endOffset), `${endOffset} is a boundary`).toBe(true)
    this.model.cutTo(startOffset, endOffset, this.#stored.isEmpty)
    this.#durableStart = startOffset
    this.model.highWatermark = endOffset
    expect(flushedEnd, 'what is loaded is durable').toBe(endOffset)
  }

  #place(perMille: number): number {
    const { start, end } = this.model
    return start + Math.floor(((end - start) * perMille) / 1000)
  }
}

function isOlder(segment: { readonly bytes: number; readonly maxTimestamp: number }, before: number): boolean {
  return segment.bytes > 0 && segment.maxTimestamp < before
}
