/** Bugs with PostgreSQL and Redis are found and shrunk with default options, and the correct services pass, each seed twice. */

import { hasRedisClients } from '../../test/support/clients/sample-services.ts'
import { INSTALL } from '../../test/support/processes/npm-clients.ts'
import { campaign, orderBugs, withoutPostgres } from '../../test/support/processes/postgres.ts'
import { NO_REDIS, redisServer } from '../../test/support/redis.ts'
import { count, print, program, skip } from '../runner/program.ts'

const LOCK = 'test/compatibility/clients/simulations/redis/lock.sim.mjs'
const ORDERS = 'examples/orders/orders.sim.ts'
const FOUND_MS_MAX = 60_000
const FAULTS_MAX = 3
const RUNS_PER_SECOND_MIN = 1.5

const { seeds, postgres, redis } = program('databases', 'Runs services with databases. CPU times include the server.')
  .option('--seeds <n>', 'the seeds that each correct service must pass', count, 300)
  .option('--no-postgres', 'leaves out the order services')
  .option('--no-redis', 'leaves out the lock')
  .parse()
  .opts<{ readonly seeds: number; readonly postgres: boolean; readonly redis: boolean }>()
if (postgres && withoutPostgres[0]) skip(withoutPostgres[1])
if (redis && (redisServer === undefined || !hasRedisClients)) skip(`${NO_REDIS}, and ${INSTALL}`)

if (postgres) {
  for (const [service, BUG, check] of orderBugs) await findBug(`examples/orders/${service}.sim.ts`, BUG, check)
  for (const file of [ORDERS, 'examples/orders/checkout.sim.ts', 'tools/checks/postgres-locks.sim.mjs'])
    await pass(file)
}
if (redis) {
  await findBug(LOCK, 'expired-lock', 'the account has every deposit')
  await pass(LOCK)
}

async function findBug(file: string, BUG: string, check: string): Promise<void> {
  const { result, cpuMs, output } = await campaign(file, [], { BUG })
  const faults = result?.shrunk?.after.faults
  const isOk = result?.violations[0]?.invariant === check && cpuMs <= FOUND_MS_MAX && faults <= FAULTS_MAX
  conclude(
    isOk,
    `${BUG}: ${result?.seeds} seeds, shrunk to ${faults} faults, ${(cpuMs / 1000).toFixed(1)} CPU s`,
    output,
  )
}

async function pass(file: string): Promise<void> {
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
