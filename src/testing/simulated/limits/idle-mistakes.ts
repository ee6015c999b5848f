/**
 * Decides which idle processes are mistakes that make a campaign meaningless. The others, such as the reader of a dead-letter
 * topic beside a service that works, only get a warning.
 */

import { nearestName } from '../../../broker/config/nearest-name.ts'
import type { ApplicationProfile } from '../../../sim/swarm/application/profile.ts'
import { MAY_IDLE, type Part, type Participation } from './participation.ts'

export interface Mistake {
  readonly message: string
  /** The process whose log may explain it. */
  readonly process?: string | undefined
}

export const START_IT =
  'check that it starts and gets input: code behind `require.main === module` or `import.meta.main` runs only in the `file` of a process, and a server needs a process that calls it'

/** `running` has the processes that are still alive at the end of the run. */
export function idleMistakes(
  participation: Participation,
  { processes, topics }: ApplicationProfile,
  running: ReadonlySet<string>,
): readonly Mistake[] {
  const { parts, idle, written, unread } = participation
  const isTarget = (part: Part) => processes.some(({ name, faults }) => name === part.name && faults.length > 0)
  const isDeclared = (topic: string) => topics.some(({ name }) => name === topic)
  const isAnyFed = parts.some(({ hasReceived }) => hasReceived)
  const isAnyTested = isAnyFed || parts.some((part) => part.hasActed && isTarget(part))
  const isMisspelled = (input: string): boolean => {
    const near = nearestName(input, unread)
    return near !== undefined && !(isDeclared(near) && isDeclared(input))
  }
  const isMistake = (part: Part): boolean => {
    if (part.isConsumer) return (!isAnyFed && !part.hasActed) || [...part.inputs].some(isMisspelled)
    const hasNotStarted = !running.has(part.name) && !part.hasConnected && !part.hasOutside
    return isTarget(part) ? hasNotStarted || !isAnyTested : hasNotStarted && !isAnyTested
  }
  return idle.filter(isMistake).map((part) => {
    const advice = part.isConsumer ? inputAdvice([...part.inputs], written) : START_IT
    const message = `${participation.idleClause(part)}, so the checks would pass without testing it (${MAY_IDLE}); ${advice}`
    return { process: part.name, message }
  })
}

function inputAdvice(inputs: readonly string[], written: readonly string[]): string {
  if (inputs.some((topic) => written.includes(topic))) return 'let it read from the beginning, or send the input later'
  return written.length === 0 ? 'add a process that sends the input' : `records are sent only to ${written.join(', ')}`
}
