/** The file of a shard of `samsa properties`, and `samsa merge` for such files. A merge never passes with a shard missing. */

import { FAILURE_FILES } from '../../campaign/report/campaign-files.ts'
import type { Shard } from '../../campaign/shards.ts'
import { extensionDigest } from '../../extension/load-extension.ts'
import { propertiesJson } from '../../properties/report/json.ts'
import { argumentsOf, failedOf, type PropertiesReport, titleOf } from '../../properties/report/properties-report.ts'
import { type PropertyResult, withTally } from '../../properties/runner/result.ts'
import { propertiesBuildId } from '../../properties/runner/round-pool.ts'
import { packageVersion } from '../../real/package-version.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { type OutputOptions, print } from '../campaign/publish.ts'
import { readShardField, withShardField } from '../campaign/shard-file.ts'
import { duplicateShard, foreignBuild, missingClause, otherExtension } from '../campaign/shard-set.ts'
import { wrongUsage } from '../command-error.ts'
import type { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { defaultFolder, publish } from './publish.ts'

type StoredSearch = Pick<PropertiesReport, 'choice' | 'guarantees' | 'results' | 'wallMs' | 'wasInterrupted'>

interface StoredShard extends Shard {
  readonly build: string
  readonly extensionDigest?: string | undefined
  /** Tells the file from those of other commands. */
  readonly properties: StoredSearch
}

interface ShardFile {
  readonly path: string
  readonly build: string
  readonly shard: StoredShard
}

const thisBuild = (): string => `${packageVersion()}+${propertiesBuildId()}`

/** Adds the field `shard` to the JSON result of a shard. */
export function withShard(json: object, report: PropertiesReport, shard: Shard): object {
  const { choice, guarantees, results, wallMs, wasInterrupted } = report
  const properties = { choice, guarantees, results, wallMs, wasInterrupted }
  const digest = choice.extension && extensionDigest(choice.extension.file)
  return withShardField(json, {
    build: thisBuild(),
    ...shard,
    extensionDigest: digest,
    properties,
  } satisfies StoredShard)
}

/** Runs `samsa merge`, and returns its exit code. */
export function mergePropertyShards(
  paths: readonly string[],
  options: OutputOptions,
  provenance: Provenance,
): ExitCode {
  const files = paths.map(readShardFile).sort((a, b) => a.shard.index - b.shard.index)
  const problem =
    foreignBuild(files) ??
    foreignSearch(files) ??
    otherExtension(files) ??
    duplicateShard(files) ??
    incompleteShards(files)
  if (problem !== undefined) throw wrongUsage(printable(problem))
  const searches = files.map(({ shard }) => shard.properties)
  const wallMs = searches.reduce((sum, each) => sum + each.wallMs, 0)
  const report = { ...searches[0]!, results: mergedResults(searches), wallMs, provenance, samsa: samsaCommand() }
  const defaultReport = defaultFolder(report)
  const outputs = prepareOutputs(options, { defaultReport, reportParts: FAILURE_FILES, inputs: paths })
  print(printable(`Merged ${counted(files.length, 'shard')}: ${titleOf(report)}.`))
  const { build } = files[0]!
  if (build !== thisBuild())
    print(printable(`The result is that of samsa ${build}, which wrote the shards. Repeat its rounds with that build.`))
  print('')
  return publish(report, propertiesJson(report), options, outputs)
}

function readShardFile(path: string): ShardFile {
  const field = readShardField(path)
  if (!('properties' in field))
    throw wrongUsage(printable(`${path} is a shard of another command than "samsa properties"; merge each kind alone`))
  const shard = field as unknown as StoredShard
  return { path, build: shard.build, shard }
}

function foreignSearch(files: readonly ShardFile[]): string | undefined {
  const first = files[0]!
  const other = files.find(({ shard }) => argumentsOfShard(shard, 1) !== argumentsOfShard(first.shard, 1))
  if (other === undefined) return undefined
  const [one, another] = [first, other].map(
    ({ path, shard }) => `${path} ran "${argumentsOfShard(shard, shard.index)}"`,
  )
  return `the files belong to different runs: ${one}, but ${another}; give all shards the same options and the same number of shards`
}

/** An incomplete search has no verdict, but the failures that it found are real. */
function incompleteShards(files: readonly ShardFile[]): string | undefined {
  const failed = files.find(({ shard }) => failedOf(shard.properties).length > 0)
  const note = failed === undefined ? '' : `, and a property has already failed in ${failed.path}`
  const interrupted = files.find(({ shard }) => shard.properties.wasInterrupted)
  if (interrupted !== undefined) {
    const { path, shard } = interrupted
    return `${path}: shard ${shard.index}/${shard.count} was interrupted${note}; run it again: ${samsaCommand()} ${argumentsOfShard(shard, shard.index)}`
  }
  const missing = missingClause(files)
  return missing && `${missing}${note}; give every shard's file`
}

function argumentsOfShard({ properties, count }: StoredShard, index: number): string {
  return `${argumentsOf(properties.choice)} --shard ${index}/${count}`
}

function mergedResults(searches: readonly StoredSearch[]): readonly PropertyResult[] {
  const byName = new Map<string, PropertyResult>()
  for (const result of searches.flatMap(({ results }) => results)) {
    const earlier = byName.get(result.name)
    byName.set(result.name, earlier === undefined ? result : withTally(earlier, result))
  }
  return [...byName.values()]
}
