/**
 * Restarts and kills three brokers while Java's producer writes at its defaults.
 *
 * First come 20 clean restarts of all brokers at once, then 20 kills of one broker each. Every fault waits until all
 * replicas are in sync again. Takes about five minutes.
 *
 * Fails if a record is lost, duplicated, out of order or not acknowledged.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Blow, strikeCluster } from '../../test/support/clients/cluster-kills.ts'
import { count, endWhenInterrupted, print, program, requireApache } from '../runner/program.ts'

const { restarts, kills } = program('restarts', "Restarts and kills three brokers under Java's producer.")
  .option('--restarts <n>', 'number of clean restarts', count, 20)
  .option('--kills <n>', 'number of kills', count, 20)
  .parse()
  .opts<{ readonly restarts: number; readonly kills: number }>()

requireApache()
endWhenInterrupted()
const folder = mkdtempSync(join(tmpdir(), 'samsa-restarts-'))
try {
  const blows = [...Array<Blow>(restarts).fill('restart-all'), ...Array<Blow>(kills).fill('kill')]
  const options = { folder, brokers: 3, partitions: 3, blows, sessionMs: 3000, tell: () => process.stdout.write('.') }
  const { acknowledged, found, wrong } = await strikeCluster({ ...options, clients: ['java'] })
  print('')
  for (const line of wrong.slice(0, 50)) print(line)
  const records = `${acknowledged.get('java')} records acknowledged, ${found} stored`
  print(`${restarts} clean restarts and ${kills} kills: ${records}, ${wrong.length} problems`)
  process.exitCode = wrong.length === 0 ? 0 : 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
