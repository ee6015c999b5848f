/** The shards of a service's test: what each adds to its JSON result, and `samsa merge` for them. */

import type { Shard } from '../../campaign/shards.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { mergedResult } from '../../testing/live/rounds/report/merged-result.ts'
import type { ServiceResult, ServiceTest } from '../../testing/live/rounds/service-test.ts'
import type { OutputOptions } from '../campaign/publish.ts'
import { readShardField, thisBuild } from '../campaign/shard-file.ts'
import { duplicateShard, missingClause } from '../campaign/shard-set.ts'
import { wrongUsage } from '../command-error.ts'
import type { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { publish } from './publish.ts'
import { Terminal } from './terminal.ts'

interface ServiceShard extends Shard {
  readonly build: string
  /** What all shards must agree in, as text, by the words for it. */
  readonly test: Readonly<Record<string, string>>
  readonly result: ServiceResult
}

interface ShardFile {
  readonly path: string
  readonly shard: ServiceShard
}

const REPORT = 'reports/chaos/service-merged'

/** The field `shard` of the JSON result. */
export function shardOf(test: ServiceTest, shard: Shard, result: ServiceResult): ServiceShard {
  // Each shard may have its own ports and its own numbered database.
  const withoutNumbers = (words: readonly string[]) => secrets.hideInCommand(words).join(' ').replace(/\d+/g, 'N')
  const parts = {
    'the number of shards': shard.count,
    'the command': test.programs.map(({ command }) => withoutNumbers(command)),
    'the topics': test.topics,
    '--input': test.inputs,
    '--request': test.programs.flatMap(({ routes }) => routes.map(({ method, url }) => withoutNumbers([method, url]))),
    '--output': test.outputs,
    '--discover': test.discovers,
    '--dead-letters': test.deadLetters,
    '--dependency': test.programs.flatMap(({ dependencies }) => dependencies.map(({ name }) => withoutNumbers([name]))),
    'the number of lines in --sample': test.sources.map(({ sample }) => sample.lines.length),
    '--check': withoutNumbers([test.check ?? '']),
    '--checked': test.checked,
    '--ignore': test.ignore,
    '--expect': test.expect,
    '--may-exit': test.mayExit,
    '--outage': test.outageMs,
    '--backlog': test.backlogRecords,
    '--only': test.only,
    '--accepted': test.accepted?.map(({ reason: _, ...entry }) => entry),
  }
  const texts = Object.entries(secrets.hideInData(parts)).map(([name, value]) => [name, JSON.stringify(value ?? [])])
  return { ...shard, build: thisBuild(), test: Object.fromEntries(texts), result }
}

/** @throws {CommandError} unless the files are the shards of one test, each once */
export function mergeServiceShards(
  paths: readonly string[],
  options: OutputOptions & { readonly strict?: boolean; readonly verbose?: boolean },
  provenance: Provenance,
): ExitCode {
  const files = paths
    .map((path) => ({ path, shard: readShardField(path) as unknown as ServiceShard }))
    .sort((a, b) => a.shard.index - b.shard.index)
  const problem = foreignShard(files) ?? duplicateShard(files) ?? unfinishedShard(files)
  if (problem !== undefined) throw wrongUsage(printable(problem))
  const outputs = prepareOutputs(options, { defaultReport: REPORT, inputs: paths })
  const terminal = new Terminal(options.verbose)
  terminal.onNotice(`Merged ${counted(files.length, 'shard')}.`)
  const result = mergedResult(
    files.map(({ shard }) => shard.result),
    options.strict === true,
  )
  return publish(result, { options: { report: REPORT, ...options }, outputs, provenance, terminal })
}

function foreignShard(files: readonly ShardFile[]): string | undefined {
  const first = files[0]!
  for (const { path, shard } of files) {
    if (!('test' in shard)) return `${path} is a shard of the simulator; merge it apart from those of a command`
    if (shard.build !== thisBuild())
      return `${path} was written by samsa ${shard.build}, but this is ${thisBuild()}; use one build for the shards and the merge`
    const name = Object.keys(shard.test).find((each) => shard.test[each] !== first.shard.test[each])
    if (name !== undefined)
      return `the files belong to different tests: for ${name}, ${first.path} has ${first.shard.test[name]}, but ${path} has ${shard.test[name]}; give all shards the same options`
  }
  return undefined
}

function unfinishedShard(files: readonly ShardFile[]): string | undefined {
  const cut = files.find(({ shard }) => shard.result.rounds.some(({ verdict }) => verdict === 'interrupted'))
  if (cut !== undefined) return `${cut.path}: shard ${cut.shard.index}/${cut.shard.count} was interrupted; run it again`
  const missing = missingClause(files)
  const failed = files.find(({ shard }) => shard.result.failures.length > 0)
  const note = failed === undefined ? '' : `, and ${failed.path} already has a finding`
  return missing && `${missing}${note}; give every shard's file, or run what is missing`
}
