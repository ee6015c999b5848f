/**
 * The file that a shard writes and `samsa merge` reads: the ordinary JSON result with the additional field `shard`.
 *
 * The field names the build that wrote it, and has a checksum of the whole document. A file is accepted only if it is unchanged,
 * so its structure needs no further validation. The checksum covers the values, not the text, so a file may be reformatted. It is
 * not a signature.
 */

import { buildId } from '../../campaign/build-id.ts'
import type { CampaignTotals } from '../../campaign/campaign-fold.ts'
import type { SeedRange, Shard, ShardTotals } from '../../campaign/shards.ts'
import { extensionOf, type PlanChoice } from '../../campaign/simulator.ts'
import { extensionDigest } from '../../extension/load-extension.ts'
import { packageVersion } from '../../real/package-version.ts'
import { printable } from '../../render/printable.ts'
import { countsOf } from '../../sim/report/application-counts.ts'
import type { ShrunkFailure } from '../../sim/report/chaos-report.ts'
import type { Violation } from '../../sim/run/verdict.ts'
import { isObject, type Json } from '../../world/checks.ts'
import { wrongUsage } from '../command-error.ts'
import { checksumOf, isUnchanged } from '../json-checksum.ts'
import { parseJson } from '../json-text.ts'
import { readTextFile } from '../text-file.ts'

/** The options that all shards of a campaign share. */
export interface ShardedCampaign extends SeedRange {
  readonly mutant: string | null
  readonly topology: PlanChoice | undefined
  readonly twice: boolean
}

/** Everything that `samsa merge` needs from one shard. */
export interface ShardResult extends Shard, ShardTotals {
  readonly campaign: ShardedCampaign
  readonly wallMs: number
  readonly wasInterrupted: boolean
  readonly shrunk: ShrunkFailure | undefined
  readonly furtherShrunk?: readonly ShrunkFailure[] | undefined
  /** Of the user's extension, if there is one. `withShard` adds it. */
  readonly extensionDigest?: string | undefined
}

type Counts = Readonly<Record<string, number>>

/** A `ShardResult` with objects instead of maps. */
interface StoredShard extends Omit<ShardResult, 'totals'> {
  readonly build: string
  readonly totals: Omit<CampaignTotals, 'struck' | 'coverage'> & { readonly struck: Counts; readonly coverage: Counts }
}

/** The file has a line for each seed, and must fit in memory. */
export const SHARD_SEEDS_MAX = 1_000_000
const FILE_BYTES_MAX = 256 * 2 ** 20

const ADVICE = 'give the files that "samsa chaos" or "samsa properties" wrote with --shard I/N --json FILE'

/** Identifies the code that runs, as in `0.1.0+3fa1c09e5b7d2468`. */
export function thisBuild(): string {
  return `${packageVersion()}+${buildId()}`
}

/** Adds the field `shard` to the JSON result of a shard. */
export function withShard(json: object, result: ShardResult, build = thisBuild()): object {
  const { struck, coverage } = result.totals
  const totals = { ...result.totals, struck: Object.fromEntries(struck), coverage: Object.fromEntries(coverage) }
  const extension = extensionOf(result.campaign.topology)
  const shard: StoredShard = { build, ...result, totals, extensionDigest: extension && extensionDigest(extension.file) }
  return withShardField(json, shard)
}

/** Adds the field with its checksum. */
export function withShardField(json: object, shard: object): object {
  return { ...json, shard: { ...shard, checksum: checksumOf({ ...json, shard }) } }
}

/** Reads the field `shard` of either mode. @throws {CommandError} if it is missing, or the file was changed. */
export function readShardField(path: string): Json {
  const parsed = parseJson(readTextFile(path, ADVICE, { bytesMax: FILE_BYTES_MAX }))
  const refusal = (problem: string) => wrongUsage(printable(`${path} ${problem}`))
  if ('problem' in parsed) throw refusal(`is not JSON: ${parsed.problem}; copy the file again, or run its shard again`)
  const json = isObject(parsed.value) ? parsed.value : {}
  if (!isObject(json['shard'])) throw refusal(`${whatInstead(json)}; ${ADVICE}`)
  const { checksum, ...shard } = json['shard']
  if (!isUnchanged({ ...json, shard }, checksum)) {
    throw refusal('was changed after samsa wrote it: its checksum is wrong; use the original, or run its shard again')
  }
  return shard
}

/** Reads a shard, and the build that wrote it. @throws {CommandError} if the file is anything else. */
export function readShardFile(path: string): { readonly shard: ShardResult; readonly build: string } {
  const { totals, build, ...rest } = readShardField(path) as unknown as StoredShard
  const counts = { struck: new Map(Object.entries(totals.struck)), coverage: new Map(Object.entries(totals.coverage)) }
  return { shard: withOwnChecks({ ...rest, totals: { ...totals, ...counts } }), build }
}

/** The shards of earlier versions lack `isOfOwnCheck`, but their counters name the user's checks. */
function withOwnChecks(shard: ShardResult): ShardResult {
  const { totals, shrunk, furtherShrunk } = shard
  const checks = new Map([...countsOf(totals, 'always'), ...countsOf(totals, 'eventually')])
  const marked = (violation: Violation): Violation =>
    checks.has(violation.invariant) && violation.about === undefined ? { ...violation, isOfOwnCheck: true } : violation
  const ofShrunk = (failure: ShrunkFailure) => ({ ...failure, violation: marked(failure.violation) })
  const failures = totals.failures.map((failure) => ({ ...failure, violations: failure.violations.map(marked) }))
  return {
    ...shard,
    totals: { ...totals, failures },
    shrunk: shrunk && ofShrunk(shrunk),
    furtherShrunk: furtherShrunk?.map(ofShrunk),
  }
}

/** Whether the file comes from `samsa bench run`. @throws {CommandError} if it cannot be read. */
export function isBenchResult(path: string): boolean {
  return /"kind"\s*:\s*"sustained"/.test(readTextFile(path, ADVICE, { bytesMax: FILE_BYTES_MAX }))
}

function whatInstead(json: Json): string {
  if ('properties' in json) return 'is the result of a whole run of the properties or of a merge, not of a shard'
  if ('rounds' in json) return 'is the result of a whole test or of a merge, not of a shard'
  if ('violations' in json) return 'is the result of a whole campaign or of a merge, not of a shard'
  return 'faults' in json ? 'is a plan, not the result of a shard' : 'is not the result of a shard'
}
