/**
 * The phases of a `what-if` run:
 *
 * 1. The cluster and the clients start to work. The operating systems then write everything to their disks, so that a power loss
 *    takes only what is recent.
 * 2. The faults are injected, and healed at a time that the plan gives.
 * 3. The load continues until the consumers have handled a record from after the recovery.
 * 4. The topic is read, and the run is judged.
 */

import { isStop } from '../../plan/what-if.ts'
import { CLIENTS_START, type RunningWhatIf } from '../../programs/what-if/what-if.ts'
import type { Run } from '../run.ts'
import { boot } from './boot.ts'
import { healCore } from './core.ts'
import { poll, SECOND_US, sleepUntil } from './deadlines.ts'

/** Time for a rebalance or an election that the return of a process causes. */
const SETTLE_US = 6 * SECOND_US

/** Sets `run.effects`. The harm that the plan asks about is a violation. */
export async function runWhatIf(run: Run, program: RunningWhatIf): Promise<void> {
  const { plan, programs, servers } = run
  const { loop } = run.machines
  const { endMs, patienceMs, question } = plan.whatIf!
  const patienceUs = patienceMs * 1000
  const setupClient = (await boot(run))!
  await program.prepare(setupClient)
  setupClient.close()
  void programs.start()
  if (!(await poll(loop, patienceUs, () => program.isWorking)))
    return run.violated('liveness', CLIENTS_START, 'the consumers get no records even without faults')
  for (const { node } of servers) node.disk.writeBack()
  const controller = run.sites[0].model.quorum.lastLeader ?? plan.nodes[0]!.id
  program.begin()
  run.begin()

  await sleepUntil(loop, loop.nowUs + endMs * 1000)
  healCore(run)
  await poll(loop, patienceUs, () => servers.every(({ process }) => process.isReady || process.isGone))
  const settledUs = loop.nowUs + SETTLE_US
  const hasCaughtUp = await poll(loop, SETTLE_US + patienceUs, () => program.hasReached(settledUs))
  program.endLoad()
  await programs.runFinalChecks()

  run.effects = { controller, ...program.judge(hasCaughtUp) }
  const harm = question && run.effects.harms[question]
  if (question === undefined || harm === undefined) return
  run.violated(isStop(question) ? 'liveness' : 'safety', question, harm.message, {
    partition: `${plan.topics[0]!.name}-${harm.partition}`,
    ...(harm.offset !== undefined && { offset: harm.offset }),
  })
}
