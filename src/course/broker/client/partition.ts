/**
 * One partition as a stage sees it: what the controller has decided, and what became of each batch that was sent to it. Every
 * batch that is fetched must be one of those, at an offset that continues the log.
 */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { BATCH_FIELD, batchBaseOffset, batchBytes, batchCrc, batchLeaderEpoch } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { crc32c } from '../../../real/crc32c.ts'
import { expectFields, lines, Mistake, type Reply } from '../mistake.ts'
import { type Batch, type BatchOptions, batchOf } from './batch.ts'
import { type Connection, mapReply, type Pending } from './connection.ts'
import {
  DEBUGGER,
  type Fetched,
  type FetchOptions,
  fetch,
  LATEST,
  listOffsets,
  type Place,
  type Produced,
  type ProduceOptions,
  produce,
} from './requests.ts'

/** A batch in a log, with the Fetch that has returned it. */
export interface Stored extends Reply {
  readonly batch: Batch
  readonly offset: number
  readonly epoch: number
  readonly bytes: Uint8Array
}

/** What the producer knows of a batch. It is `unknown` if it may be stored or not. */
export type Fate = 'unknown' | 'refused' | Produced

/** A log that is longer was not written by a stage. */
const BATCHES_MAX = 5000

export class Partition implements Place {
  readonly topic: string
  readonly index: number
  readonly name: string
  leader: number
  isr: readonly number[]
  epoch = 0
  /** The offset that the leader must give to the next batch. */
  end = 0
  readonly fates = new Map<Batch, Fate>()
  /** By their bytes from `magic` on, which a broker must not change. */
  readonly #batches = new Map<string, Batch>()
  readonly #story: Bilingual[]
  #orders = 0

  constructor({ topic, index, leader, isr }: Place & Pick<Partition, 'leader' | 'isr'>, story: Bilingual[]) {
    this.topic = topic
    this.index = index
    this.name = `${topic}-${index}`
    this.leader = leader
    this.isr = isr
    this.#story = story
  }

  /** Makes a batch of the next orders. It counts as refused until it is sent. */
  batch(options: BatchOptions = {}): Batch {
    const batch = batchOf(this.#orders, this.name, options)
    this.#orders += batch.count
    this.#batches.set(keyOf(batch.bytes), batch)
    this.fates.set(batch, 'refused')
    return batch
  }

  send(connection: Connection, batch: Batch, options: ProduceOptions = {}): Pending<Produced> {
    const { acks = -1 } = options
    const before = this.fates.get(batch)!
    if (before === 'refused') this.fates.set(batch, 'unknown')
    const sent = inBoth(
      `samsa sends ${batch.name} to ${this.name} on broker ${connection.broker}, with acks ${acks}`,
      `브로커 ${connection.broker}의 ${this.name}에 ${batch.name} 전송(acks ${acks})`,
    )
    const line = inBoth(`${sent.en}.`, `${sent.ko}.`)
    this.#story.push(line)
    return mapReply(produce(connection, [{ ...this.place, records: batch.bytes }], options), ([reply]) => {
      const { errorCode: code, baseOffset } = reply!
      if (code === errorCode.CORRUPT_MESSAGE) throw new Mistake(intact(batch), [reply!.exchange], 'errorCode')
      if (code === errorCode.NONE && acks === -1 && typeof before === 'string') this.fates.set(batch, reply!)
      if (code === errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || code === errorCode.INVALID_PRODUCER_EPOCH)
        this.fates.set(batch, before)
      const result =
        code === errorCode.NONE
          ? inBoth(`offset ${baseOffset}`, `오프셋 ${baseOffset}`)
          : inBoth(errorName(code), errorName(code))
      if (this.#story.at(-1) === line)
        this.#story.splice(-1, 1, inBoth(`${sent.en}: ${result.en}.`, `${sent.ko}: ${result.ko}.`))
      else
        this.#story.push(inBoth(`The response for ${batch.name}: ${result.en}.`, `${batch.name}의 응답: ${result.ko}.`))
      return reply!
    })
  }

  /** Sends a batch that must be stored at the end of the log. */
  async write(
    connection: Connection,
    batch = this.batch(),
    { why, ...options }: ProduceOptions & { readonly why?: Bilingual } = {},
  ): Promise<Batch> {
    const rule = inBoth(
      `${batch.name} must be stored at the end offset of ${this.name}. Each record takes one offset.`,
      `${batch.name} 배치는 ${this.name}의 끝 오프셋에 저장되어야 합니다. 레코드마다 오프셋을 하나씩 씁니다.`,
    )
    const waiting = inBoth(
      'With acks −1, the leader responds once the whole ISR has the batch. Do the followers fetch, and does each Fetch raise the high watermark?',
      'acks가 −1이면 ISR 전체가 배치를 가진 뒤에 리더가 응답합니다. 팔로워가 페치하는지, Fetch마다 하이 워터마크가 오르는지 확인하세요.',
    )
    const reply = await this.send(connection, batch, options).reply(why ?? (this.isr.length > 1 ? waiting : undefined))
    expectFields(reply, { errorCode: errorCode.NONE, baseOffset: this.end }, why ?? rule)
    this.end += batch.count
    return batch
  }

  get place(): Place {
    return { topic: this.topic, index: this.index }
  }

  fetch(connection: Connection, fetchOffset: number, options: FetchOptions = {}): Pending<Fetched> {
    return mapReply(fetch(connection, [{ ...this.place, fetchOffset }], options), ([reply]) => reply!)
  }

  /** Checks the end offset that ListOffsets gives to consumers. */
  async expectEnd(connection: Connection, offset: number, why: Bilingual): Promise<void> {
    const [reply] = await listOffsets(connection, [this], LATEST).reply()
    expectFields(reply!, { errorCode: errorCode.NONE, offset }, why)
  }

  /** Fetches from offset 0 until a response is empty. The exchange is the last one. `why` explains wrong records. */
  async read(
    connection: Connection,
    replicaId: number,
    why?: Bilingual,
  ): Promise<Reply & { readonly log: readonly Stored[] }> {
    const log: Stored[] = []
    for (;;) {
      const offset = endOf(log)
      const reply = await this.fetch(connection, offset, { replicaId }).reply()
      // A follower may have truncated since the previous response.
      if (replicaId === DEBUGGER && offset > 0 && reply.errorCode === errorCode.OFFSET_OUT_OF_RANGE)
        return { log, exchange: reply.exchange }
      const served = inBoth(
        `Broker ${connection.broker} must serve a Fetch of ${this.name} with the replicaId ${replicaId} at offset ${offset}.`,
        `브로커 ${connection.broker}: replicaId가 ${replicaId}인 Fetch(${this.name}, 오프셋 ${offset})를 처리해야 합니다.`,
      )
      expectFields(reply, { errorCode: errorCode.NONE }, served)
      log.push(...this.batchesIn(reply, offset, why))
      if (reply.records.length === 0 || log.length > BATCHES_MAX) return { log, exchange: reply.exchange }
    }
  }

  /** Splits and checks the records of a response. @throws {Mistake} */
  batchesIn(
    { records, exchange, partitionMaxBytes }: Fetched,
    fetchOffset: number,
    why?: Bilingual,
  ): readonly Stored[] {
    const log: Stored[] = []
    for (let at = 0; at < records.length; at += batchBytes(records, at)) {
      const problem = checkBatchFrame(records, at, records.length, crc32c)
      const bytes = records.subarray(at, at + (problem === undefined ? batchBytes(records, at) : 0))
      const batch = this.#batches.get(keyOf(bytes))
      if (batch === undefined) throw new Mistake(lines(foreign(this.name, problem?.message), why), [exchange])
      const offset = batchBaseOffset(bytes, 0)
      const wanted = at === 0 ? fetchOffset : endOf(log)
      const fits = at === 0 ? offset <= wanted && wanted < offset + batch.count : offset === wanted
      if (!fits) throw new Mistake(lines(misplaced(batch, offset, wanted), why), [exchange], 'baseOffset')
      log.push({ batch, offset, epoch: batchLeaderEpoch(bytes, 0), bytes, exchange })
    }
    if (log.length < 2 || records.length <= partitionMaxBytes) return log
    const what = inBoth(
      `The response has ${records.length} bytes of records, but partitionMaxBytes is ${partitionMaxBytes}. Only the first batch may exceed it.`,
      `partitionMaxBytes는 ${partitionMaxBytes}인데 응답의 레코드는 ${records.length}바이트입니다. 한도를 넘어도 되는 것은 첫 배치뿐입니다.`,
    )
    throw new Mistake(what, [exchange])
  }

  /** Checks that the response to a Fetch from `offset` begins with the batch. */
  expectFirst(reply: Fetched, { offset, batch }: Pick<Stored, 'offset' | 'batch'>, why: Bilingual): void {
    expectFields(reply, { errorCode: errorCode.NONE }, why)
    const [first] = this.batchesIn(reply, offset)
    expectFields({ exchange: reply.exchange, records: first?.batch.name ?? '' }, { records: batch.name }, why)
  }

  /** Like `batchesIn`, for a consumer, which must get nothing from the high watermark on. */
  committedIn(reply: Fetched, fetchOffset: number): readonly Stored[] {
    const log = this.batchesIn(reply, fetchOffset)
    const uncommitted = log.filter(({ offset }) => offset >= reply.highWatermark).map(({ batch }) => batch.name)
    const why = inBoth(
      'A consumer has got records above the high watermark. They can still be lost.',
      '컨슈머가 하이 워터마크 이상의 레코드를 받았습니다. 이 레코드는 아직 사라질 수 있습니다.',
    )
    expectFields({ exchange: reply.exchange, uncommitted }, { uncommitted: [] }, why)
    return log
  }
}

export function endOf(log: readonly Stored[]): number {
  const last = log.at(-1)
  return last === undefined ? 0 : last.offset + last.batch.count
}

const keyOf = (bytes: Uint8Array): string => Buffer.from(bytes.subarray(BATCH_FIELD.magic)).toString('latin1')

function intact({ name, bytes }: Batch): Bilingual {
  const crc = `0x${(batchCrc(bytes, 0) >>> 0).toString(16).toUpperCase().padStart(8, '0')}`
  return inBoth(
    `${name} got the error 2, although its length and its checksum are right.\nIt has ${bytes.length} bytes, 12 more than batchLength. The CRC-32C of its bytes from 21 on is ${crc}, unsigned.\nFor the text 123456789, CRC-32C gives 0xE3069283. If you get 0xCBF43926, you compute CRC-32.`,
    `${name} 배치는 길이와 체크섬이 맞는데도 오류 2를 받았습니다.\n크기는 ${bytes.length}바이트로 batchLength보다 12 큽니다. 21번 바이트부터의 CRC-32C는 부호 없는 ${crc}입니다.\n문자열 123456789의 CRC-32C는 0xE3069283입니다. 0xCBF43926이 나오면 CRC-32를 계산한 것입니다.`,
  )
}

function foreign(partition: string, problem: string | undefined): Bilingual {
  const what = inBoth(
    `Fetch must return whole batches that were sent to ${partition}, unchanged from byte 16 on.`,
    `Fetch는 ${partition}에 전송된 배치를 통째로, 16번 바이트부터는 바꾸지 않고 반환해야 합니다.`,
  )
  const found =
    problem === undefined
      ? inBoth(
          'This response has another batch, perhaps one of another partition.',
          '이 응답에는 다른 배치가 있습니다. 다른 파티션의 것일 수 있습니다.',
        )
      : inBoth(`This response has an invalid one: ${problem}.`, `이 응답에는 잘못된 배치가 있습니다: ${problem}.`)
  return lines(what, found)
}

function misplaced({ name }: Batch, offset: number, wanted: number): Bilingual {
  return inBoth(
    `A consumer needs the batch that contains offset ${wanted} next, but gets ${name} with the baseOffset ${offset}. It would skip or repeat records.`,
    `컨슈머에게는 오프셋 ${wanted}의 레코드가 든 배치가 필요한데 ${name}(baseOffset ${offset}) 배치가 왔습니다. 레코드를 건너뛰거나 다시 읽게 됩니다.`,
  )
}
