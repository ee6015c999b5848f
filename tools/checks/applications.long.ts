/**
 * The six bugs of the sample services are found and shrunk with default options, and the correct services pass.
 *
 * Each campaign has one job, and its limit is in CPU time. It needs the clients of `test/compatibility/clients`.
 */

import { join } from 'node:path'
import { integerIn } from '../../src/cli/option-values.ts'
import { hasClients, serviceBugs, simulations } from '../../test/support/clients/sample-services.ts'
import { INSTALL } from '../../test/support/processes/npm-clients.ts'
import { campaign } from '../../test/support/processes/postgres.ts'
import { print, program, skip } from '../runner/program.ts'

const FOUND_MS_MAX = 20_000
const FAULTS_MAX = 3

const { seeds, from } = program('applications', 'Runs the sample services in the simulator.')
  .option('--seeds <n>', 'the seeds that each correct service must pass', integerIn(1, 1_000_000), 1000)
  .option('--from <seed>', 'the first seed', integerIn(0, 2 ** 40), 1)
  .parse()
  .opts<{ readonly seeds: number; readonly from: number }>()
if (!hasClients) skip(`It needs the clients: ${INSTALL}.`)

for (const [service, bug, check] of serviceBugs) {
  const { cpuMs, result } = await run(service, bug, [])
  const { seeds: tried, violations, shrunk } = result
  const isOk = violations[0]?.invariant === check && cpuMs <= FOUND_MS_MAX && shrunk.after.faults <= FAULTS_MAX
  const found = shrunk === null ? 'not found' : `${violations[0].invariant}, ${shrunk.after.faults} faults`
  conclude(isOk, `${service}, ${bug}: ${found} after ${tried} seeds and ${(cpuMs / 1000).toFixed(1)} CPU s`)
}
for (const service of new Set(serviceBugs.map(([name]) => name))) {
  const { cpuMs, result } = await run(service, '', [`--seeds=${seeds}`])
  const rate = ((1000 * seeds) / cpuMs).toFixed(1)
  conclude(result.causes.length === 0, `${service}, correct: ${seeds} seeds, ${rate} runs per CPU second`)
  for (const { message, seeds: failed } of result.causes) print(`  ${message}: seeds ${failed.join(', ')}`)
}

async function run(service: string, BUG: string, flags: readonly string[]) {
  const ended = await campaign(join(simulations, `${service}.sim.mjs`), [`--seed=${from}`, ...flags], { BUG })
  if (ended.code === 0 || ended.code === 10 || ended.code === 11) return ended
  throw new Error(`the campaign of ${service} did not finish: ${ended.output}`)
}

function conclude(isOk: boolean, line: string): void {
  print(`${isOk ? 'ok    ' : 'FAILED'}  ${line}`)
  if (!isOk) process.exitCode = 1
}
