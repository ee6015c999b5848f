/** The folder of a benchmark's report. By default it is named after the start time. */

import { join } from 'node:path'
import type { BenchOptions } from './options.ts'

export function folderOf(
  { report }: Pick<BenchOptions, 'report'>,
  { startedMs }: { readonly startedMs: number },
): string {
  const name = new Date(startedMs).toISOString().slice(0, 19).replace(/:/g, '-')
  return report ?? join('reports', 'benchmarks', name)
}
