/** The bugs of `examples/orders` are found and shrunk with default options, and its correct services pass, each seed twice. */

import { campaign, orderBugs, withoutPostgres } from '../../support/processes/postgres.ts'
import { count, print, program, skip } from './program.ts'

const ORDERS = 'examples/orders/orders.sim.ts'
const FOUND_MS_MAX = 60_000
const FAULTS_MAX = 3
const RUNS_PER_SECOND_MIN = 1.5

const { seeds } = program('postgres', 'Runs the order services with PostgreSQL. CPU times include the server.')
  .option('--seeds <n>', 'the seeds that each correct service must pass', count, 300)
  .parse()
  .opts<{ readonly seeds: number }>()
if (withoutPostgres[0]) skip(withoutPostgres[1])

for (const [service, BUG, check] of orderBugs) {
  const { result, cpuMs, output } = await campaign(`examples/orders/${service}.sim.ts`, [], { BUG })
  const faults = result?.shrunk?.after.faults
  const isOk = result?.violations[0]?.invariant === check && cpuMs <= FOUND_MS_MAX && faults <= FAULTS_MAX
  conclude(
    isOk,
    `${BUG}: ${result?.seeds} seeds, shrunk to ${faults} faults, ${(cpuMs / 1000).toFixed(1)} CPU s`,
    output,
  )
}
for (const file of [ORDERS, 'examples/orders/checkout.sim.ts', 'test/long/programs/postgres-locks.sim.mjs']) {
  const { code, result, cpuMs, output } = await campaign(file, [`--seeds=${seeds}`, '--twice'], { BUG: '' })
  const rate = (2000 * seeds) / cpuMs
  const isOk = code === 0 && result.application.neverHeld.length === 0
  conclude(isOk, `${file}: ${seeds} seeds twice, ${rate.toFixed(2)} runs per CPU second`, output)
  if (file === ORDERS)
    conclude(
      rate >= RUNS_PER_SECOND_MIN,
      `at least ${RUNS_PER_SECOND_MIN} runs per CPU second`,
      'The start counts too, so this needs many seeds.',
    )
}

function conclude(isOk: boolean, line: string, output: string): void {
  print(isOk ? `ok      ${line}` : `FAILED  ${line}\n${output}`)
  if (!isOk) process.exitCode = 1
}
