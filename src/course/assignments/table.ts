/** The assignments in the order of the course. Their scripts load the simulator, so they are imported on demand. */

import type { Assignment } from '../engine/assignment.ts'
import type { Scripts } from '../engine/attempt.ts'
import { assignor } from './assignor/assignor.ts'
import { compaction } from './compaction/compaction.ts'
import { consumer } from './consumer/consumer.ts'
import { election } from './election/election.ts'
import { idempotence } from './idempotence/idempotence.ts'
import { log } from './log/log.ts'
import { producer } from './producer/producer.ts'
import { replication } from './replication/replication.ts'

const table: readonly (readonly [Assignment, () => Promise<Scripts>])[] = [
  [log, async () => (await import('./log/scripts.ts')).scripts],
  [producer, async () => (await import('./producer/scripts.ts')).scripts],
  [idempotence, async () => (await import('./idempotence/scripts.ts')).scripts],
  [consumer, async () => (await import('./consumer/scripts.ts')).scripts],
  [assignor, async () => (await import('./assignor/scripts.ts')).scripts],
  [replication, async () => (await import('./replication/scripts.ts')).scripts],
  [election, async () => (await import('./election/scripts.ts')).scripts],
  [compaction, async () => (await import('./compaction/scripts.ts')).scripts],
]

export const assignments: readonly Assignment[] = table.map(([assignment]) => assignment)

export function assignmentNamed(name: string): Assignment | undefined {
  return assignments.find((assignment) => assignment.name === name)
}

export function scriptsOf(assignment: Assignment): Promise<Scripts> {
  return table[assignments.indexOf(assignment)]![1]()
}
