/** Actors are the clients that perform a plan's operations. Each is a process that faults may delay but do not kill. */

import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Machine, ProgramProcess } from './program.ts'

/** The names of the actors, in the order of their first operations. */
export function actorsOf(operations: readonly PlannedOperation[]): readonly string[] {
  return [...new Set(operations.map(({ actor }) => actor))]
}

/** One process per actor, which calls `act` with the actor's own operations and its index. */
export function actorProcesses(
  operations: readonly PlannedOperation[],
  act: (machine: Machine, operations: readonly PlannedOperation[], index: number) => Promise<void>,
): readonly ProgramProcess[] {
  return actorsOf(operations).map((name, index) => {
    const own = operations.filter(({ actor }) => actor === name)
    return { name, restart: 'never', main: (machine) => act(machine, own, index) }
  })
}

/** The number of concurrent processes in a history: the actors, the setup client and the final reader. */
export function concurrencyOf(actors: readonly string[]): number {
  return actors.length + 2
}

/** The actor behind a process of the history. Returns undefined for the setup client and the final reader. */
export function actorOf(process: number, actors: readonly string[]): string | undefined {
  return actors[process % concurrencyOf(actors)]
}
