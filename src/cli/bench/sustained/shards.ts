/** The fold of the shards of `samsa bench run`. A measurement cannot be repeated, so the figures of an incomplete set are reported too. */

import { mergeResults, type ShardOfRun } from '../../../bench/sustained/merge-results.ts'
import { printable } from '../../../render/printable.ts'
import { checksumOf } from '../../../search/checksum.ts'
import type { StoredShard } from '../../../search/shard.ts'
import { wrongUsage } from '../../command-error.ts'
import type { ShardKind } from '../../search/shard-kind.ts'
import { defaultReportFolder } from '../options.ts'
import { benchPublication } from './publication.ts'

export const benchShards: ShardKind<StoredShard & { readonly result: ShardOfRun }> = {
  build: () => undefined,
  foldsGaps: true,
  factsOf({ result: { format, startAtMs, workload, driver, wasInterrupted, failures } }) {
    if (format !== 1) throw wrongUsage('a shard was written by a newer samsa; merge it with that version')
    return {
      settings: {
        '--start-at': startAtMs?.toString(),
        'the workload': checksumOf(workload),
        'the driver': checksumOf(driver),
      },
      isCutShort: wasInterrupted,
      hasFinding: failures.length > 0,
    }
  },
  fold(shards, { options }) {
    if (options.junit !== undefined) throw wrongUsage('--junit applies to searches, not to the shards of a benchmark')
    const merged = mergeResults(shards.map(({ result }) => result))
    for (const note of merged.notes) process.stderr.write(`note: ${printable(note)}\n`)
    return benchPublication(merged, defaultReportFolder())
  },
}
