/** `samsa merge`: combines the results of all shards into the result that one campaign over their seeds would have had. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { realSimulator } from '../../campaign/real-simulator.ts'
import { seedsByCause } from '../../campaign/report/application/seed-findings.ts'
import { FAILURE_FILES } from '../../campaign/report/campaign-files.ts'
import { chaosJson } from '../../campaign/report/chaos-json.ts'
import { mergeShards } from '../../campaign/shards.ts'
import { applicationOf } from '../../campaign/simulator.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { ChaosReport, Provenance } from '../../sim/report/chaos-report.ts'
import type { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { isFolder } from '../text-file.ts'
import { chaosReport, savedIn } from './chaos-report.ts'
import { seedOptions } from './plan-options.ts'
import { annotate, exitCodeOf, type OutputOptions, print, publish, reportFolder, titleOf } from './publish.ts'
import { isBenchResult, readShardField, readShardFile, type ShardResult, thisBuild } from './shard-file.ts'
import { completeShards } from './shard-set.ts'

export interface MergeOptions extends OutputOptions {
  /** For the shards of a command, a finding that was only a warning in its shard leaves its cell untried. */
  readonly strict?: boolean
}

/** Runs the command and returns its exit code. Each of `given` is a shard's JSON file or its report folder. */
export async function merge(
  given: readonly string[],
  options: MergeOptions,
  provenance: Provenance,
): Promise<ExitCode> {
  const paths = given.map((path) => (existsSync(join(path, 'result.json')) ? join(path, 'result.json') : path))
  if (isBenchResult(paths.find((path) => !isFolder(path)) ?? paths[0]!)) {
    const { mergeBenchShards } = await import('../bench/sustained/merge.ts')
    return mergeBenchShards(paths, options)
  }
  const fields = new Set(paths.flatMap((path) => Object.keys(readShardField(path))))
  if (fields.has('properties')) {
    const { mergePropertyShards } = await import('../properties/shards.ts')
    return mergePropertyShards(paths, options, provenance)
  }
  if (fields.has('test')) {
    const { mergeServiceShards } = await import('../service/shards.ts')
    return mergeServiceShards(paths, options, provenance)
  }
  const files = paths.map((path) => ({ path, ...readShardFile(path) }))
  const { build } = files[0]!
  const shards = completeShards(files)
  const isOwn = build === thisBuild()
  const report = mergedReport(shards, options, provenance, isOwn)
  const defaultReport = reportFolder({}, report)
  const outputs = prepareOutputs(options, { defaultReport, reportParts: FAILURE_FILES, inputs: paths })
  print(`Merged ${counted(shards.length, 'shard')}: ${titleOf(report)}${report.seedOptions}.`)
  if (!isOwn)
    print(printable(`The result is that of samsa ${build}, which wrote the shards. Replay its seeds with that build.`))
  await publish(report, chaosJson(report), options, outputs)
  annotate(report)
  return outputs.exitCode(exitCodeOf(report))
}

function mergedReport(
  shards: readonly ShardResult[],
  options: MergeOptions,
  provenance: Provenance,
  isOwn: boolean,
): ChaosReport {
  const { campaign } = shards[0]!
  const { from, mutant, topology, twice } = campaign
  // Each shard has shrunk its first failure, or one of each cause, and the shards are in seed order.
  const all = shards.flatMap(({ shrunk, furtherShrunk = [] }) =>
    shrunk === undefined ? [] : [shrunk, ...furtherShrunk],
  )
  const totals = mergeShards(shards)
  const { file: application, search } = applicationOf(topology) ?? {}
  const failed = totals.failures.map(({ seed, violations }) => ({ seed, violation: violations[0]! }))
  const explained =
    application === undefined
      ? all.slice(0, 1)
      : seedsByCause(failed, search).flatMap(([first]) => all.find(({ seed }) => seed === first!.seed) ?? [])
  const folder = reportFolder(options, { ...campaign, application })
  const [shrunk, ...furtherShrunk] = explained.map((failure, rank) => savedIn(folder, failure, rank))
  return chaosReport({
    totals,
    from,
    mutant,
    topology,
    seedOptions: seedOptions(topology),
    allowedGaps: options.allowIncomplete ? 'all' : undefined,
    twice,
    wallMs: shards.reduce((sum, { wallMs }) => sum + wallMs, 0),
    wasInterrupted: false,
    provenance,
    shrunk,
    furtherShrunk,
    // The seeds of another build mean other plans.
    simulator: isOwn ? realSimulator() : undefined,
  })
}
