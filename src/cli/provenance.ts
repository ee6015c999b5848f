/** Where and how a command was run, for its report. */

import { availableParallelism, cpus, platform, release } from 'node:os'
import { samsaCommand } from '../real/samsa-command.ts'
import { secrets } from '../real/secrets/secrets.ts'
import { asTyped } from '../real/shell.ts'
import type { Provenance } from '../sim/report/chaos-report.ts'

/** Of the command with these arguments, here and now. */
export function provenanceOf(argv: readonly string[]): Provenance {
  const model = cpus()[0]?.model.trim() ?? 'unknown processor'
  return {
    command: [samsaCommand(), ...secrets.hideInCommand(argv).map(asTyped)].join(' '),
    node: process.version,
    machine: `${model}, ${availableParallelism()} cores, ${platform()} ${release()}`,
  }
}
