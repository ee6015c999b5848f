/**
 * Chooses one damage in the directory of each of some nodes: first what happens, then the kind of file, the file and the place. So
 * small files and the headers of batches are hit often. The kinds of files come from their names, so new ones are included.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import type { Dice } from '../hostile/dice.ts'
import { HEADER_BYTES, parseBatch, splitBatches, UNCHECKED_BYTES } from './batches.ts'
import { METADATA_TOPIC } from './ledger.ts'

/** `bytes` changes several bytes that are close together, and `marker` up to as many in a transaction's marker. */
const WEIGHTS = { bit: 6, byte: 2, bytes: 5, marker: 5, sector: 2, cut: 2, emptied: 1, deleted: 2 }
export type DamageKind = keyof typeof WEIGHTS
export const DAMAGE_KINDS = Object.keys(WEIGHTS) as readonly DamageKind[]

/** Every other kind of file has the weight 1. */
const FILE_WEIGHTS: Readonly<Record<string, number>> = { 'topic .log': 10, 'coordinator .log': 3, 'metadata .log': 3 }
const SECTOR_BYTES = 512
const CHANGED_BYTES_MAX = 6

export interface Damage {
  readonly node: number
  readonly kind: DamageKind
  readonly fileKind: string
  /** Relative to the node's directory, with forward slashes. */
  readonly path: string
  readonly described: string
  /** The new contents. Undefined if the file is deleted. */
  readonly bytes: Buffer | undefined
}

/** `folder` has the nodes' directories. Several damages mostly hit the same partition, because its replicas depend on each other. */
export function chooseDamages(
  folder: string,
  nodes: readonly number[],
  kinds: readonly DamageKind[],
  dice: Dice,
): Damage[] {
  const aim = nodes.length > 1 ? dice.oneOf(['node', 'partition', 'segments', 'segments'] as const) : 'node'
  const damages: Damage[] = []
  for (const node of nodes) {
    const shared = damages[0] && topicOf(damages[0].path)
    const isAimedAt = (path: string): boolean => {
      const topic = topicOf(path)
      const isInPartition = topic !== undefined && topic !== METADATA_TOPIC && topic === (shared ?? topic)
      return aim === 'node' || (isInPartition && (aim === 'partition' || path.endsWith('.log')))
    }
    damages.push({ node, ...chooseDamage(join(folder, String(node)), isAimedAt, kinds, dice) })
  }
  return damages
}

/** The topic that a file of a node belongs to, if any. */
export function topicOf(path: string): string | undefined {
  return /^(.*)-0\//.exec(path)?.[1]
}

function chooseDamage(
  directory: string,
  isAimedAt: (path: string) => boolean,
  kinds: readonly DamageKind[],
  dice: Dice,
): Omit<Damage, 'node'> {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => isAimedAt(path) && statSync(join(directory, path)).isFile())
    .sort()
    .map((path) => ({ path, before: readFileSync(join(directory, path)) }))
  // The loop repeats only if the partition has no markers, or if a sector was zero before.
  for (;;) {
    const kind = weighted(dice, kinds, (each) => WEIGHTS[each])
    const fitting = files.filter(({ path, before }) =>
      kind === 'marker' ? markersIn(path, before).length > 0 : before.length > 0 || kind === 'deleted',
    )
    if (fitting.length === 0) continue
    const fileKinds = [...new Set(fitting.map(({ path }) => fileKindOf(path)))].sort()
    const fileKind = weighted(dice, fileKinds, (each) => FILE_WEIGHTS[each] ?? 1)
    const { path, before } = dice.oneOf(fitting.filter((file) => fileKindOf(file.path) === fileKind))
    const batches = kind === 'marker' ? markersIn(path, before) : batchesIn(path, before)
    const { bytes, described } = damaged(kind, Buffer.from(before), placeIn(before, batches, dice), dice)
    if (bytes?.equals(before) !== true) return { kind, fileKind, path, bytes, described: `${path}: ${described}` }
  }
}

function batchesIn(path: string, bytes: Buffer): Buffer[] {
  return /\.log$|\d\.checkpoint$/.test(path) ? splitBatches(bytes) : []
}

/** The metadata log has other control batches. */
function markersIn(path: string, bytes: Buffer): Buffer[] {
  return topicOf(path) === METADATA_TOPIC ? [] : batchesIn(path, bytes).filter((batch) => parseBatch(batch)?.isControl)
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
  /** Where that batch ends, or else the file. */
  readonly end: number
}

function placeIn(bytes: Buffer, batches: readonly Buffer[], dice: Dice): Place {
  if (batches.length === 0) return { at: dice.below(bytes.length), end: bytes.length }
  const batch = dice.oneOf([batches[0]!, batches.at(-1)!, dice.oneOf(batches), dice.oneOf(batches)])
  const batchAt = batch.byteOffset - bytes.byteOffset
  return {
    at: batchAt + dice.below(dice.oneOf([UNCHECKED_BYTES, HEADER_BYTES, batch.length])),
    batchAt,
    end: batchAt + batch.length,
  }
}

function damaged(
  kind: DamageKind,
  bytes: Buffer,
  { at, batchAt, end }: Place,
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
    case 'bytes':
    case 'marker': {
      const others = Array.from({ length: 1 + dice.below(CHANGED_BYTES_MAX - 1) }, () => at + dice.below(end - at))
      const places = new Set([at, ...others])
      for (const place of places) bytes[place]! ^= 1 + dice.below(255)
      const what = kind === 'marker' ? 'of a marker' : 'in all'
      return { bytes, described: `${where} changed, and later ones: ${places.size} bytes ${what}` }
    }
    case 'sector': {
      const start = at - (at % SECTOR_BYTES)
      const until = Math.min(bytes.length, start + SECTOR_BYTES)
      return {
        bytes: bytes.fill(0, start, until),
        described: `bytes ${start} to ${until - 1} of ${bytes.length} zeroed`,
      }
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
