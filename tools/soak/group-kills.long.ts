/**
 * Kills group members and brokers at random while records are produced and consumed.
 *
 * The cluster has three brokers. Fails if a group misses an acknowledged record, or if a partition is assigned to two
 * members. Runs for 5 minutes by default.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Option } from 'commander'
import { killGroups } from '../../test/support/clients/group-kills.ts'
import { type MemberName, memberNames, memberPrograms } from '../../test/support/clients/member-programs.ts'
import { count, endWhenInterrupted, print, program } from '../runner/program.ts'

const EVERY_MS = 5000

interface Options {
  readonly minutes: number
  readonly client?: readonly MemberName[]
  readonly partitions: number
}

const { minutes, client, partitions } = program('group-kills', 'Kills members of consumer groups, and brokers.')
  .option('--minutes <n>', 'duration', count, 5)
  .addOption(new Option('--client <name...>', 'which clients (default: all)').choices(memberNames))
  .option('--partitions <n>', 'number of partitions', count, 12)
  .parse()
  .opts<Options>()

endWhenInterrupted()
const folder = mkdtempSync(join(tmpdir(), 'samsa-groups-'))
try {
  const members = (client ?? memberNames).filter((name) => {
    const program = memberPrograms[name]
    if (typeof program === 'string') print(`without ${name}: ${program}`)
    return typeof program !== 'string'
  })
  const blows = Math.round((minutes * 60_000) / EVERY_MS)
  const report = await killGroups({ folder, members, partitions, blows, everyMs: EVERY_MS, tell: print })
  print(
    `${blows} faults, ${report.acknowledged} records acknowledged, ${report.assignments} assignments persisted; processed:`,
  )
  for (const [name, { printed, failures }] of report.processed) {
    print(`  ${name.padEnd(16)} ${printed}${failures === 0 ? '' : `, ${failures} times a member ended by itself`}`)
  }
  for (const line of report.wrong.slice(0, 50)) print(line)
  process.exitCode = report.wrong.length === 0 ? 0 : 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
