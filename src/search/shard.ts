/**
 * The file that a shard writes, and the checks that a set of such files is exactly one search, so that a merge never passes with a part
 * missing.
 *
 * The file is the ordinary JSON result with the further field `shard`. That field has a checksum of the whole document. A file is accepted
 * only if it is unchanged, so its structure needs no further validation. The checksum is not a signature.
 */

import { abridged } from '../render/figures.ts'
import { checksumOf } from './checksum.ts'

/** Shard `index` of `count`, counted from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** The field `shard`. A product adds what its fold needs. */
export interface StoredShard extends Shard {
  /** Names the product that can fold it. */
  readonly kind: string
  /** The build of samsa that wrote it, as in `0.1.0+3fa1c09e5b7d2468`. Undefined if the result does not depend on that. */
  readonly build: string | undefined
}

/** What a product says about one of its shards. */
export interface ShardFacts {
  /** What all shards must agree in, by the words for it. */
  readonly settings: Readonly<Record<string, string | undefined>>
  /** Whether it ended before it had done its part. */
  readonly isCutShort: boolean
  readonly hasFinding: boolean
  /** The command that runs a shard of the same search. */
  readonly commandOf?: (index: number) => string
}

export interface ShardFile<Stored extends StoredShard = StoredShard> {
  readonly path: string
  readonly shard: Stored
}

type KnownFile = ShardFile & ShardFacts

const NAMES_SHOWN_MAX = 20

/** Adds the field `shard` to a JSON result. */
export function withShard(json: object, shard: StoredShard): object {
  return { ...json, shard: { ...shard, checksum: checksumOf({ ...json, shard }) } }
}

/** Says why the files are not of one kind and one build. Here and below, `files` is not empty. */
export function foreignFile(files: readonly ShardFile[]): string | undefined {
  const { path, shard } = files[0]!
  const ofKind = files.find((file) => file.shard.kind !== shard.kind)
  if (ofKind !== undefined)
    return `${path} is a shard of the kind "${shard.kind}", but ${ofKind.path} of "${ofKind.shard.kind}"; merge each kind alone`
  const ofBuild = files.find((file) => file.shard.build !== shard.build)
  if (ofBuild === undefined) return undefined
  return `${path} was written by samsa ${shard.build}, but ${ofBuild.path} by ${ofBuild.shard.build}; their results may differ, so use one build for all shards`
}

/** Says why the files are not different shards of one search. */
export function conflictIn(files: readonly KnownFile[]): string | undefined {
  const first = files[0]!
  const settingsOf = ({ shard, settings }: KnownFile): ShardFacts['settings'] => ({
    ...settings,
    'the number of shards': String(shard.count),
  })
  const wanted = settingsOf(first)
  const paths = new Map<number, string>()
  for (const file of files) {
    const { path, shard } = file
    const found = settingsOf(file)
    const name = Object.keys({ ...wanted, ...found }).find((each) => found[each] !== wanted[each])
    if (name !== undefined)
      return `the files belong to different runs: for ${name}, ${first.path} has ${wanted[name] ?? 'none'}, but ${path} has ${found[name] ?? 'none'}; give all shards the same options and files`
    const twin = paths.get(shard.index)
    if (twin !== undefined)
      return `shard ${nameOf(shard)} is given twice, as ${twin} and as ${path}; give each shard once`
    paths.set(shard.index, path)
  }
  return undefined
}

/** Says which shard is cut short or missing. Such a search has no verdict, but what it has found is real. */
export function gapIn(files: readonly KnownFile[]): string | undefined {
  const { shard, commandOf } = files[0]!
  const failed = files.filter(({ hasFinding }) => hasFinding).map(({ path }) => path)
  const note = failed.length === 0 ? '' : `, and there are already failures in ${abridged(failed, NAMES_SHOWN_MAX)}`
  const command = (index: number) => (commandOf === undefined ? '' : `: ${commandOf(index)} --json shard-${index}.json`)
  const cut = files.find(({ isCutShort }) => isCutShort)
  if (cut !== undefined)
    return `${cut.path}: shard ${nameOf(cut.shard)} was interrupted${note}; run it again${command(cut.shard.index)}`
  const present = new Set(files.map((file) => file.shard.index))
  const missing = Array.from({ length: shard.count }, (_, at) => at + 1).filter((index) => !present.has(index))
  if (missing.length === 0) return undefined
  const names = missing.map((index) => nameOf({ ...shard, index }))
  const which = names.length === 1 ? `shard ${names[0]} is` : `shards ${abridged(names, NAMES_SHOWN_MAX)} are`
  return `${which} missing${note}; give every shard's file, or run what is missing${command(missing[0]!)}`
}

function nameOf({ index, count }: Shard): string {
  return `${index}/${count}`
}
