/** Runs a workload as a program. Workloads do not depend on the simulator, because they also run against real clusters. */

import type { Client } from '../../client/client.ts'
import { cleanUp, isForJanitor, janitorKinds } from '../../workloads/cleanup/janitor.ts'
import { cleanupOf } from '../../workloads/cleanup/topic-cleanup.ts'
import { History } from '../../workloads/history/history.ts'
import { inspect, REQUEST_KIND } from '../../workloads/inspector/inspector.ts'
import { type Excuses, judgeHistory } from '../../workloads/judge-history.ts'
import { drainReaders } from '../../workloads/readers/drain-readers.ts'
import { isOfReader, READER_KIND, read, readersIdleMs } from '../../workloads/readers/readers.ts'
import type { ActorSession, PlannedOperation, Workload } from '../../workloads/workload.ts'
import { nodesIn } from '../plan/topology.ts'
import { actorOf, actorProcesses, actorsOf, concurrencyOf } from './actors.ts'
import { CheckFailed } from './check-failed.ts'
import { countExcuses, mayBeOfDamage } from './history-excuses.ts'
import type { Machine, Program, ProgramContext, RunningProgram } from './program.ts'
import { workloadOperationsProblem } from './workload-operations.ts'

/** Returns the program whose processes are the workload's actors. */
export function workloadProgram(workload: Workload): Program {
  return {
    name: workload.name,
    operationKinds: [...new Set([...workload.operationKinds, REQUEST_KIND, READER_KIND, ...janitorKinds])],
    needs: { records: workload.writesRecords, durableCluster: workload.needsDurableCluster ?? false },
    problem: (planned, at) => workloadOperationsProblem(workload, planned, at),
    start: (context) => startWorkload(workload, context),
  }
}

function startWorkload(workload: Workload, context: ProgramContext): RunningProgram {
  const { plan, planned } = context
  const actors = actorsOf(planned.operations)
  const history = new History({ concurrency: concurrencyOf(actors), nowUs: context.nowUs })
  const clients: Client[] = []
  const cleanup = cleanupOf(planned)
  const openSession = (machine: Machine, process: number): ActorSession => {
    const { world } = machine
    const client = machine.client()
    clients.push(client)
    return {
      world,
      client,
      connect: (options, network) => machine.client(0, options, network),
      history,
      process,
      topics: planned.topics,
      cleanup,
      mayHangAt: context.mayHangAt,
      startUs: world.clock.monotonicUs(),
      ...(plan.producers === undefined ? {} : { producerOptions: plan.producers }),
    }
  }
  // If a workload writes no records, faults may remove the only replica of a partition or of a coordinator.
  const drainsReaders = workload.writesRecords && planned.operations.some(isOfReader)
  let isComplete = false
  const readAll = (machine: Machine): Promise<void> => {
    const session = openSession(machine, actors.length + 1)
    const finalRead = workload.readAll(session)
    // A failure is reported through the promise that is returned.
    finalRead.then(
      () => {
        isComplete = true
      },
      () => undefined,
    )
    if (!drainsReaders) return finalRead
    return Promise.all([finalRead, drainReaders(session, planned.operations)]).then(() => undefined)
  }
  const actOf = (first: PlannedOperation): Workload['act'] => {
    if (first.kind === REQUEST_KIND) return inspect
    if (isOfReader(first)) return read
    return isForJanitor(workload, first) ? cleanUp : workload.act
  }
  // Services read their own topics.
  const hasFinalRead = nodesIn(plan, 'broker').length > 0 && plan.services === undefined
  return {
    processes: actorProcesses(planned.operations, (machine, own, index) =>
      actOf(own[0]!)(openSession(machine, index), own),
    ),
    ...(hasFinalRead ? { finalCheck: { name: 'final-reader', main: readAll } } : {}),
    idleMs: Math.max(workload.idleMs?.(planned.operations) ?? 0, readersIdleMs(planned.operations)),
    history,
    close() {
      for (const client of clients.splice(0)) client.close()
    },
    checkHistory: () => checkHistory(workload, { history, actors, isComplete }, context),
  }
}

interface Recorded {
  readonly history: History
  readonly actors: readonly string[]
  /** Whether the final read has ended. */
  readonly isComplete: boolean
}

function checkHistory(workload: Workload, { history, actors, isComplete }: Recorded, context: ProgramContext): void {
  const { operations } = history
  const { isExcused, damageTo } = context
  const excuses = context.excuses()
  const judge = (some: Excuses) => judgeHistory(workload, operations, some)
  const findings = judge(excuses)
  if (findings.length === 0) return countExcuses(excuses, judge, isExcused)
  const first = findings.find((finding) => {
    const isOfDamage = context.isDamaged() && mayBeOfDamage(finding, { operations, isComplete, damageTo })
    return !isExcused('anomalies in a history', isOfDamage)
  })
  if (first === undefined) return
  for (const index of new Set([...first.operations.slice(0, 1), ...first.operations.slice(-1)])) {
    const operation = history.operations[index]!
    const actor = actorOf(operation.process, actors) ?? 'the checker'
    context.timeline?.addJudgedOperation(actor, operation, first.key)
  }
  const [offset] = first.offsets
  throw new CheckFailed(first.anomaly, first.message, {
    ...(first.key === undefined ? {} : { partition: first.key }),
    ...(offset === undefined ? {} : { offset }),
  })
}
