/** `samsa merge` for the shards of `samsa bench run`. A file with the right format and checksum needs no further validation. */

import { mergeResults, type ShardOfRun } from '../../../bench/sustained/merge-results.ts'
import type { SustainedResult } from '../../../bench/sustained/result.ts'
import { printable } from '../../../render/printable.ts'
import { isObject } from '../../../world/checks.ts'
import { wrongUsage } from '../../command-error.ts'
import type { ExitCode } from '../../exit-codes.ts'
import { checksumOf, isUnchanged } from '../../json-checksum.ts'
import { parseJson } from '../../json-text.ts'
import { prepareOutputs } from '../../outputs/prepare-outputs.ts'
import { isFolder, readTextFile } from '../../text-file.ts'
import { defaultReportFolder } from '../options.ts'
import { OMB_FILES, publishResult } from './publish.ts'

const ADVICE = 'give the results that "samsa bench run --shard I/N" wrote'

/** Runs the command and returns its exit code. */
export function mergeBenchShards(
  given: readonly string[],
  options: { readonly json?: string; readonly report?: string; readonly junit?: string },
): Promise<ExitCode> {
  if (options.junit !== undefined) throw wrongUsage('--junit applies to campaigns, not to the shards of a benchmark')
  const result = mergedShards(given)
  for (const note of result.notes) process.stderr.write(`note: ${printable(note)}\n`)
  const { json, report: folder = defaultReportFolder() } = options
  const outputs = prepareOutputs(options, { defaultReport: folder, reportParts: OMB_FILES, inputs: given })
  return publishResult(result, { folder, json }, outputs)
}

/** @throws {CommandError} if the files are not different shards of one run. */
export function mergedShards(given: readonly string[]): SustainedResult {
  // A shard that was killed leaves a folder without a result, and is reported as missing.
  const paths = given.filter((path) => !isFolder(path))
  const shards = paths.map(readShard)
  const first = identityOf(shards[0]!)
  for (const [at, each] of shards.entries()) {
    const differing = identityOf(each).find(([, value], index) => value !== first[index]![1])
    if (differing !== undefined)
      throw refusal(paths[at]!, `has another ${differing[0]} than ${paths[0]}; give the shards of one run`)
    const twin = shards.findIndex(({ shard }) => shard.index === each.shard.index)
    if (twin < at)
      throw refusal(paths[at]!, `and ${paths[twin]} are both shard ${each.shard.index}; give each shard once`)
  }
  return mergeResults(shards)
}

function identityOf({ workload, driver, startAtMs, shard }: ShardOfRun): readonly (readonly [string, unknown])[] {
  return Object.entries({
    '--start-at': startAtMs,
    'number of shards': shard.count,
    workload: checksumOf(workload),
    driver: checksumOf(driver),
  })
}

function readShard(path: string): ShardOfRun {
  const parsed = parseJson(readTextFile(path, ADVICE))
  if ('problem' in parsed) throw refusal(path, `is not JSON: ${parsed.problem}; copy the file again`)
  const { checksum, ...json } = isObject(parsed.value) ? parsed.value : { checksum: undefined }
  const result = json as Partial<ShardOfRun>
  if (result.kind !== 'sustained' || result.shard === undefined)
    throw refusal(path, `is not a shard of a benchmark; ${ADVICE}`)
  if (result.format !== 1) throw refusal(path, 'was written by a newer samsa; merge it with that version')
  if (!isUnchanged(json, checksum))
    throw refusal(path, 'was changed after samsa wrote it: its checksum is wrong; use the original')
  return result as ShardOfRun
}

function refusal(path: string, problem: string): Error {
  return wrongUsage(printable(`${path} ${problem}`))
}
