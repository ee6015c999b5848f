/** Verifies every batch of a segment. It goes on after damage, ends at what may be a torn write (`invalid-batch.ts`), and changes nothing. */

import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchBaseOffset,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { promised } from '../../../world/promises.ts'
import type { Damage } from './damage.ts'
import { InvalidBatch, type KnownSegment, type Place } from './invalid-batch.ts'
import { isInReach } from './roll.ts'
import { type Scan, scanBatches } from './scan.ts'

export interface Survey extends KnownSegment {
  /** Where it begins. Default: at the start of the segment. */
  readonly start?: Place | undefined
  /** Whether it ends before the next batch. Default: never. */
  readonly isOver?: () => boolean
  /** Whether the survey ends at the first invalid batch, whatever it is. Default: false. */
  readonly stopsAtDamage?: boolean
  /** Whether the batch at `[at, end)` of the bytes, and at `position` of the file, is whole. Default: if its checksum matches. */
  readonly isWhole?: Scan['visit']
  /** Called for every valid batch, which is at `at` in the borrowed bytes. */
  readonly onBatch: (header: BatchHeader, position: number, bytes: Uint8Array, at: number) => void
  readonly onDamage: (damage: Damage) => void
}

/**
 * Returns where it has ended. No valid batch follows there, unless a write was torn. Batches that are appended meanwhile are left out.
 * @throws {DiskError} on a read error.
 */
export function surveyBatches(survey: Survey): Promise<Place> {
  return new Surveyor(survey).run()
}

class Surveyor {
  readonly #survey: Survey
  readonly #until: number
  #position: number
  #offset: number
  /** Which of two overlapping batches the last visited one is. */
  #overlapping: 'first' | 'second' | undefined

  constructor(survey: Survey) {
    this.#survey = survey
    this.#until = survey.segment.bytes
    this.#position = survey.start?.position ?? 0
    this.#offset = survey.start?.offset ?? survey.segment.baseOffset
  }

  async run(): Promise<Place> {
    const { world, segment, onDamage, stopsAtDamage = false } = this.#survey
    for (;;) {
      const scan = { source: segment, from: this.#position, until: this.#until, visit: this.#visit }
      await promised<number>(world.promises, (done) => scanBatches(scan, done))
      const isOver = stopsAtDamage || this.#survey.isOver?.() || this.#position + BATCH_HEADER_BYTES > this.#until
      const place = { position: this.#position, offset: this.#offset }
      if (isOver) return place
      const damage = await new InvalidBatch(this.#survey, place, this.#until, this.#overlapping !== undefined).damage()
      if (damage === undefined) return place
      onDamage(damage)
      this.#pass(damage.header)
    }
  }

  #pass({ sizeBytes, lastOffset }: BatchHeader): void {
    this.#position += sizeBytes
    this.#offset = lastOffset + 1
  }

  readonly #visit: Scan['visit'] = (bytes, at, end, position) => {
    const { world, segment, isWhole, mayFollowGap, onBatch } = this.#survey
    if (this.#survey.isOver?.()) return false
    const header = readBatchHeader(bytes, at)
    const { baseOffset, lastOffset } = header
    this.#overlapping = this.#overlapping === 'first' ? 'second' : undefined
    if (baseOffset < this.#offset || lastOffset < baseOffset || !isInReach(segment.baseOffset, lastOffset)) return false
    if (baseOffset > this.#offset) {
      if (this.#overlapping !== undefined || !mayFollowGap(header, this.#offset)) return false
      const next = end + BATCH_HEADER_BYTES <= bytes.length ? batchBaseOffset(bytes, end) : Infinity
      if (next <= lastOffset && next > this.#offset + lastOffset - baseOffset) this.#overlapping = 'first'
      if (this.#overlapping !== undefined) return false
    }
    if (!(isWhole?.(bytes, at, end, position) ?? !checkBatchFrame(bytes, at, end, world.codecs.crc32c))) return false
    onBatch(header, position, bytes, at)
    this.#pass(header)
    return true
  }
}
