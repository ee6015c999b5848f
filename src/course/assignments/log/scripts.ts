/** Tries `log` on one broker: a consumer seeks, and the broker restarts on a segment that was damaged in a known way. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { contentOf } from '../../../lab/recording/batch-content.ts'
import { joined } from '../../../protocol/bytes.ts'
import { BATCH_HEADER_BYTES, batchBaseOffset, batchLastOffset } from '../../../protocol/record-batch.ts'
import type { Attempt, Scripts } from '../../engine/attempt.ts'
import { Failure } from '../../engine/failure.ts'
import { batchesIn, Requests } from '../../engine/requests.ts'
import { sceneOf } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'
import type { CountedIndex } from './log.ts'

/** The handout states these limits. */
const SKIPPED_BYTES_MAX = 1024
const ENTRY_READS_MAX = 40
const BROKER = 1

interface Damage {
  readonly what: Bilingual
  /** Whether compaction has removed every second batch before that. */
  readonly hasGaps?: boolean
  /** What the file has in place of its last batches. */
  tail(lost: readonly Uint8Array[], intact: readonly Uint8Array[]): readonly Uint8Array[]
}

const none: Damage = { what: inBoth('nothing', '없음'), tail: () => [] }
const cutAt = (end: number): Damage => ({
  what: inBoth('the beginning of a batch', '배치의 앞부분'),
  tail: ([next]) => [next!.subarray(0, end)],
})
const filledWith = (byte: number): Damage => ({
  what: inBoth(`bytes that are all ${byte}`, `값이 모두 ${byte}인 바이트`),
  tail: () => [new Uint8Array(3 * BATCH_HEADER_BYTES).fill(byte)],
})
const flippedAt = (byte: number, bit = 1): Damage => ({
  what: inBoth('a batch with a flipped bit, and one more batch', '비트 하나가 뒤집힌 배치와 그다음 배치'),
  tail: ([next, last]) => [next!.with(byte, next!.at(byte)! ^ bit), last!],
})
/** The bytes up to the end of the file still have the right checksum. */
const tooLong: Damage = {
  what: inBoth('a batch with a flipped bit in its length', '길이 필드의 비트 하나가 뒤집힌 배치'),
  tail: ([next]) => [next!.with(9, 1)],
}
/** Its length leaves no bytes to check, and the checksum of those is 0. */
const tooShort: Damage = {
  what: inBoth('bytes whose length field is too small for a batch', '길이 필드가 배치라기에는 너무 작은 바이트'),
  tail: ([next]) => [next!.with(11, 9).fill(0, 17)],
}
const stale: Damage = {
  what: inBoth('a copy of an earlier batch', '이전 배치의 복사본'),
  tail: (_lost, intact) => intact.slice(-1),
}
const overlapping: Damage = {
  what: inBoth('an old batch from a reused disk block', '재사용된 디스크 블록의 옛 배치'),
  tail([next], intact) {
    const old = Buffer.from(next!)
    old.writeBigInt64BE(BigInt(batchLastOffset(intact.at(-1)!, 0)))
    return [old]
  },
}
/** The bits flip in a record, in the length, in the magic byte and in the sign of the offset. */
const garbage = [
  flippedAt(-3),
  flippedAt(8),
  flippedAt(16),
  tooLong,
  tooShort,
  filledWith(0),
  filledWith(255),
  stale,
  overlapping,
  flippedAt(0, 0x80),
]

export const scripts: Scripts = {
  async find(attempt) {
    const segment = await Segment.start(attempt, 200)
    await segment.append(1)
    await segment.seek(0)
    await segment.append(20)
    for (let offset = 0; offset < segment.endOffset; offset++) await segment.seek(offset)
  },
  async search(attempt) {
    const segment = await Segment.start(attempt, 1)
    await segment.append(120)
    for (const share of [0, 0.3, 0.5, 0.8, 1])
      await segment.seek(Math.floor(share * (segment.endOffset - 1)), ENTRY_READS_MAX)
  },
  async torn(attempt) {
    const segment = await Segment.start(attempt, 200)
    for (const damage of [none, cutAt(10)]) await segment.crash(damage, 2)
    for (const damage of [none, cutAt(-1), cutAt(30), cutAt(10)]) await segment.crash(damage)
  },
  async garbage(attempt) {
    const segment = await Segment.start(attempt, 200)
    await segment.crash(flippedAt(-3), 2)
    for (const damage of garbage) await segment.crash(damage)
    const compacted = await Segment.start(attempt, 200, 'compact')
    await compacted.append(3)
    await compacted.crash({ ...none, hasGaps: true })
  },
  async random(attempt) {
    const { choose } = attempt
    const segment = await Segment.start(attempt, choose.between('interval', 1, 300))
    await segment.append(choose.between('batches', 15, 30))
    for (const damage of [cutAt(choose.between('cut', 1, 70)), choose.pick('garbage', garbage)])
      await segment.crash(damage)
    const last = segment.endOffset - 1
    for (const offset of [last, ...choose.several('seeks', 10, 10, (each) => each.between('offset', 0, last))])
      await segment.seek(offset, ENTRY_READS_MAX)
  },
}

class Segment {
  readonly #trial: Trial
  readonly #requests: Requests

  private constructor(trial: Trial) {
    this.#trial = trial
    this.#requests = new Requests(trial)
  }

  static async start(attempt: Attempt, intervalBytes: number, policy = 'delete'): Promise<Segment> {
    return new Segment(
      await Trial.start(
        attempt,
        sceneOf(1, { topicSettings: { 'index.interval.bytes': String(intervalBytes), 'cleanup.policy': policy } }),
      ),
    )
  }

  get endOffset(): number {
    return this.#trial.picture.replicas.get(BROKER)!.endOffset
  }

  async append(batches: number): Promise<void> {
    for (let index = 0; index < batches; index++) {
      await this.#requests.write(
        this.#requests.orders(3 - (index % 3)).map(({ value }) => ({ key: 'ABC'[index % 3]!, value })),
      )
    }
  }

  async seek(offset: number, readsMax = Number.POSITIVE_INFINITY): Promise<void> {
    const [first] = await this.#requests.fetch(offset, 1)
    const call = this.#trial.attempt.lastCall('lookUp')!
    const failure = (en: string, ko: string) =>
      new Failure(
        inBoth(
          `A consumer asks for offset ${offset}. ${en}`,
          `컨슈머가 오프셋 ${offset}의 레코드를 요청했습니다. ${ko}`,
        ),
        call,
      )
    if (first === undefined || batchBaseOffset(first, 0) > offset) {
      throw failure(
        'The broker starts to read after that record, so the consumer never gets it.',
        '브로커가 그 레코드를 지나친 곳부터 읽어서 컨슈머가 받지 못합니다.',
      )
    }
    const before = batchesIn(this.#trial.segmentOn(BROKER)).filter((batch) => batchLastOffset(batch, 0) < offset)
    const skipped = joined(before).length - Number(call.result)
    if (skipped > SKIPPED_BYTES_MAX) {
      throw failure(
        `The broker reads ${skipped} bytes before it gets there; the limit is ${SKIPPED_BYTES_MAX}.`,
        `브로커가 거기에 닿기까지 ${skipped}바이트를 읽습니다. 한도는 ${SKIPPED_BYTES_MAX}바이트입니다.`,
      )
    }
    const { reads } = call.args[0] as CountedIndex
    if (reads > readsMax) {
      throw failure(
        `It waits for ${reads} reads of the index; the limit is ${readsMax}.`,
        `인덱스를 ${reads}번 읽는 동안 기다립니다. 한도는 ${readsMax}번입니다.`,
      )
    }
  }

  /** Writes batches, of which a crash damages the last two. The first has several records. */
  async crash({ what, tail, hasGaps }: Damage, written = 3): Promise<void> {
    const trial = this.#trial
    await this.append(written)
    const batches = batchesIn(trial.segmentOn(BROKER))
    const intact = batches.slice(0, -2).filter((_, index) => !hasGaps || index % 2 === 1)
    await trial.crashWith(BROKER, joined([...intact, ...tail(batches.slice(-2), intact)]))
    await this.#requests.leader()
    const call = trial.attempt.lastCall('recover')
    const failure = (en: string, ko: string) =>
      new Failure(
        inBoth(
          `After a crash, the segment has ${intact.length} intact batch(es) and then ${what.en}. ${en}`,
          `장애 후 세그먼트에 온전한 배치가 ${intact.length}개 남았습니다(그 뒤: ${what.ko}). ${ko}`,
        ),
        call,
      )
    const surplus = Number(call?.result ?? 0) - joined(intact).length
    if (surplus > 0) {
      throw failure(
        `${surplus} damaged bytes stay in the log, where consumers would take them for orders.`,
        `손상된 ${surplus}바이트가 로그에 남아 컨슈머가 주문으로 읽게 됩니다.`,
      )
    }
    const gone = intact.flatMap((batch) => contentOf(batch).records).find(({ offset }) => offset >= this.endOffset)
    if (gone !== undefined) {
      throw failure(
        `${gone.value} was acknowledged and intact, and now it is gone.`,
        `ack를 받았고 온전했던 ${gone.value} 주문이 사라졌습니다.`,
      )
    }
  }
}
