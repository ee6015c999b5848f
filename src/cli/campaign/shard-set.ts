/** Checks that shard files together are exactly one campaign, so that a merge never passes with seeds missing. */

import { isDeepStrictEqual } from 'node:util'
import { planOptions } from '../../campaign/report/causes.ts'
import { type Shard, seedsOfShard } from '../../campaign/shards.ts'
import { applicationOf } from '../../campaign/simulator.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { abridged, counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { seedOptions } from './plan-options.ts'
import type { ShardResult } from './shard-file.ts'

export interface ShardFile {
  readonly path: string
  readonly shard: ShardResult
  /** The build of samsa that wrote it. */
  readonly build: string
}

/** A shard of either mode. */
interface NumberedFile {
  readonly path: string
  readonly shard: Shard & Pick<ShardResult, 'extensionDigest'>
}

const MISSING_SHOWN_MAX = 20

/** Returns the shards in order. `files` is not empty. @throws {CommandError} unless each shard is there once, and complete. */
export function completeShards(files: readonly ShardFile[]): readonly ShardResult[] {
  const sorted = files.toSorted((a, b) => a.shard.index - b.shard.index)
  const problem =
    foreignBuild(files) ??
    foreignShard(files) ??
    otherAcceptance(files) ??
    otherExtension(files) ??
    duplicateShard(sorted) ??
    interruptedShard(sorted) ??
    missingShards(sorted)
  if (problem !== undefined) throw wrongUsage(printable(problem))
  return sorted.map(({ shard }) => shard)
}

export function foreignBuild(files: readonly Pick<ShardFile, 'path' | 'build'>[]): string | undefined {
  const { path, build } = files[0]!
  const other = files.find((file) => file.build !== build)
  if (other === undefined) return undefined
  return `${path} was written by samsa ${build}, but ${other.path} by ${other.build}; the same seeds may give different runs, so use one build for all shards`
}

function foreignShard(files: readonly ShardFile[]): string | undefined {
  const first = files[0]!
  const other = files.find(({ shard }) => optionsOf(shard, 1) !== optionsOf(first.shard, 1))
  if (other === undefined) return undefined
  const [one, another] = [first, other].map(({ path, shard }) => `${path} ran "${optionsOf(shard, shard.index)}"`)
  return `the files belong to different campaigns: ${one}, but ${another}; give all shards the same options and the same number of shards`
}

function otherAcceptance(files: readonly ShardFile[]): string | undefined {
  const acceptedIn = ({ shard }: ShardFile) => applicationOf(shard.campaign.topology)?.accepted
  const other = files.find((file) => !isDeepStrictEqual(acceptedIn(file), acceptedIn(files[0]!)))
  if (other === undefined) return undefined
  return `${files[0]!.path} and ${other.path} accept different findings; run all shards with the same file of --accepted`
}

export function otherExtension(files: readonly NumberedFile[]): string | undefined {
  const { path, shard } = files[0]!
  const other = files.find((file) => file.shard.extensionDigest !== shard.extensionDigest)
  if (other === undefined) return undefined
  return `${path} and ${other.path} ran different code of --extension; run all shards with the same version of that file and of its imports`
}

export function duplicateShard(sorted: readonly NumberedFile[]): string | undefined {
  const at = sorted.findIndex(({ shard }, at) => shard.index === sorted[at + 1]?.shard.index)
  if (at < 0) return undefined
  const { path, shard } = sorted[at]!
  return `shard ${shard.index}/${shard.count} is given twice, as ${path} and as ${sorted[at + 1]!.path}; give each shard once`
}

function interruptedShard(files: readonly ShardFile[]): string | undefined {
  const file = files.find(({ shard }) => shard.wasInterrupted || shard.totals.seeds !== plannedSeeds(shard))
  if (file === undefined) return undefined
  const { path, shard } = file
  const progress = `${shard.totals.seeds} of ${counted(plannedSeeds(shard), 'seed')}`
  return `${path}: shard ${shard.index}/${shard.count} was interrupted after ${progress}${failureNote(files)}; run it again: ${commandOf(shard, shard.index)}`
}

function missingShards(files: readonly ShardFile[]): string | undefined {
  const [index] = missingIndexes(files)
  if (index === undefined) return undefined
  return `${missingClause(files)}${failureNote(files)}; give every shard's file, or run what is missing: ${commandOf(files[0]!.shard, index)}`
}

/** Such as `shard 2/4 is missing`. */
export function missingClause(files: readonly NumberedFile[]): string | undefined {
  const names = missingIndexes(files).map((index) => `${index}/${files[0]!.shard.count}`)
  if (names.length === 0) return undefined
  return names.length === 1
    ? `shard ${names[0]} is missing`
    : `shards ${abridged(names, MISSING_SHOWN_MAX)} are missing`
}

function missingIndexes(files: readonly NumberedFile[]): readonly number[] {
  const present = new Set(files.map(({ shard }) => shard.index))
  return Array.from({ length: files[0]!.shard.count }, (_, at) => at + 1).filter((index) => !present.has(index))
}

/** An incomplete campaign has no verdict, but the failures that it found are real. */
function failureNote(files: readonly ShardFile[]): string {
  const failed = files.filter(({ shard }) => shard.totals.failures.length + shard.totals.differences.length > 0)
  if (failed.length === 0) return ''
  const paths = failed.map(({ path }) => path)
  return `, and there are already failed seeds in ${abridged(paths, MISSING_SHOWN_MAX)}`
}

function plannedSeeds(shard: ShardResult): number {
  return seedsOfShard(shard.campaign, shard).seeds
}

function commandOf(shard: ShardResult, index: number): string {
  return `${samsaCommand()} chaos ${optionsOf(shard, index)} --json shard-${index}.json`
}

/** The options of shard `index` of the same campaign. */
function optionsOf({ campaign, count }: ShardResult, index: number): string {
  const { from, seeds, mutant, topology, twice } = campaign
  const plans = planOptions({ mutant, seedOptions: seedOptions(topology) })
  return `--from ${from} --seeds ${seeds}${plans}${twice ? ' --twice' : ''} --shard ${index}/${count}`
}
