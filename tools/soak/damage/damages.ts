/**
 * Chooses one damage in the directory of a node: first what happens, then the kind of file, the file and the place. So small
 * files and the headers of batches are hit often. The kinds of files come from their names, so new ones are included.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import type { Dice } from '../hostile/dice.ts'
import { HEADER_BYTES, splitBatches, UNCHECKED_BYTES } from './batches.ts'
import { METADATA_TOPIC } from './ledger.ts'

const WEIGHTS = { bit: 10, byte: 2, sector: 2, cut: 2, emptied: 1, deleted: 2 }
export type DamageKind = keyof typeof WEIGHTS
export const DAMAGE_KINDS = Object.keys(WEIGHTS) as readonly DamageKind[]

/** Every other kind of file has the weight 1. */
const FILE_WEIGHTS: Readonly<Record<string, number>> = { 'topic .log': 10, 'coordinator .log': 3, 'metadata .log': 3 }
const SECTOR_BYTES = 512

export interface Damage {
  readonly kind: DamageKind
  readonly fileKind: string
  /** Relative to the node's directory, with forward slashes. */
  readonly path: string
  readonly described: string
  /** The new contents. Undefined if the file is deleted. */
  readonly bytes: Buffer | undefined
}

export function chooseDamage(directory: string, kinds: readonly DamageKind[], dice: Dice): Damage {
  const kind = weighted(dice, kinds, (each) => WEIGHTS[each])
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => {
      const stats = statSync(join(directory, path))
      return stats.isFile() && (stats.size > 0 || kind === 'deleted')
    })
    .sort()
  const fileKinds = [...new Set(paths.map(fileKindOf))].sort()
  // The loop repeats only if a sector was zero before.
  for (;;) {
    const fileKind = weighted(dice, fileKinds, (each) => FILE_WEIGHTS[each] ?? 1)
    const path = dice.oneOf(paths.filter((each) => fileKindOf(each) === fileKind))
    const before = readFileSync(join(directory, path))
    const { bytes, described } = damaged(kind, Buffer.from(before), placeIn(path, before, dice), dice)
    if (bytes?.equals(before) !== true) return { kind, fileKind, path, bytes, described: `${path}: ${described}` }
  }
}

function fileKindOf(path: string): string {
  const [folder, name] = path.split('/')
  if (name === undefined) return path
  const owner = folder!.startsWith(METADATA_TOPIC) ? 'metadata' : folder!.startsWith('__') ? 'coordinator' : 'topic'
  const kind = name.replace(/^[\d-]+/, '')
  // Apart from their segments, the logs of coordinators have the same files as those of topics.
  return `${owner === 'coordinator' && kind !== '.log' ? 'topic' : owner} ${kind}`
}

interface Place {
  readonly at: number
  /** Where the batch at this place begins, if the file has batches. */
  readonly batchAt?: number
}

function placeIn(path: string, bytes: Buffer, dice: Dice): Place {
  const batches = /\.log$|\d\.checkpoint$/.test(path) ? splitBatches(bytes) : []
  if (batches.length === 0) return { at: dice.below(bytes.length) }
  const batch = dice.oneOf([batches[0]!, batches.at(-1)!, dice.oneOf(batches), dice.oneOf(batches)])
  const batchAt = batch.byteOffset - bytes.byteOffset
  return { at: batchAt + dice.below(dice.oneOf([UNCHECKED_BYTES, HEADER_BYTES, batch.length])), batchAt }
}

function damaged(
  kind: DamageKind,
  bytes: Buffer,
  { at, batchAt }: Place,
  dice: Dice,
): Pick<Damage, 'bytes' | 'described'> {
  const where = `byte ${at} of ${bytes.length}${batchAt === undefined ? '' : ` (byte ${at - batchAt} of its batch)`}`
  switch (kind) {
    case 'bit':
    case 'byte': {
      const before = bytes[at]!
      bytes[at] = before ^ (kind === 'bit' ? 1 << dice.below(8) : 1 + dice.below(255))
      return { bytes, described: `${where} changed from 0x${before.toString(16)} to 0x${bytes[at].toString(16)}` }
    }
    case 'sector': {
      const start = at - (at % SECTOR_BYTES)
      const end = Math.min(bytes.length, start + SECTOR_BYTES)
      return { bytes: bytes.fill(0, start, end), described: `bytes ${start} to ${end - 1} of ${bytes.length} zeroed` }
    }
    case 'cut': {
      if (batchAt === undefined || dice.onceIn(2)) return { bytes: bytes.subarray(0, at), described: `cut at ${where}` }
      return {
        bytes: bytes.subarray(0, batchAt),
        described: `cut before the batch at byte ${batchAt} of ${bytes.length}`,
      }
    }
    case 'emptied':
      return { bytes: Buffer.alloc(0), described: 'emptied' }
    case 'deleted':
      return { bytes: undefined, described: 'deleted' }
  }
}

function weighted<T>(dice: Dice, all: readonly T[], weightOf: (each: T) => number): T {
  return dice.oneOf(all.flatMap((each) => Array<T>(weightOf(each)).fill(each)))
}
