/**
 * Decides which idle processes are mistakes that make a campaign meaningless. The others, such as the reader of a dead-letter
 * topic beside a service that works, only get a warning.
 */

import { nearestName } from '../../../world/nearest-name.ts'
import type { ApplicationProfile } from '../plans/profile.ts'
import { MAY_IDLE, type Part, type Participation } from './participation.ts'

export interface Mistake {
  readonly message: string
  /** The process whose log may explain it. */
  readonly process?: string | undefined
  /** Whether it only says that a process gets nowhere, which can have many causes. */
  readonly isOfStuckRun?: boolean
}

export const START_IT =
  'check that it starts and gets input: code behind `require.main === module` or `import.meta.main` runs only in the `file` of a process, and a server needs a process that calls it'

/** `running` has the processes that are still alive at the end of the run. */
export function idleMistakes(
  participation: Participation,
  { processes, topics, quietMs }: ApplicationProfile,
  running: ReadonlySet<string>,
): readonly Mistake[] {
  const { parts, written, unread } = participation
  const isTarget = (part: Part) => processes.some(({ name, faults }) => name === part.name && faults.length > 0)
  // A job exits when it is done. A process that stays is waiting for something.
  const waiting = participation.expected.filter(
    (part) => part.hasOnlyStarted && isTarget(part) && running.has(part.name),
  )
  const idle = [...new Set([...participation.idle, ...waiting])]
  const isDeclared = (topic: string) => topics.some(({ name }) => name === topic)
  const lacksInput = (part: Part): boolean => idle.includes(part) && !part.hasOtherInput
  // The record with which an idle service announces its start is no input for those that watch it.
  const isAnnouncement = (topic: string, reader: Part): boolean => {
    const senders = parts.filter(({ outputs }) => outputs.has(topic))
    const announces = (part: Part) => lacksInput(part) && isTarget(part) && !(part.isProducer && isTarget(reader))
    return senders.length > 0 && senders.every(announces)
  }
  const isAnyFed = parts.some((part) => [...part.sources].some((topic) => !isAnnouncement(topic, part)))
  const hasAnyOtherInput = parts.some(({ hasOtherInput }) => hasOtherInput)
  const isAnyTested = isAnyFed || parts.some((part) => part.hasActed && isTarget(part) && !lacksInput(part))
  const isEndless = quietMs === 0
  const isMisspelled = (input: string): boolean => {
    const near = nearestName(input, unread)
    return near !== undefined && !(isDeclared(near) && isDeclared(input))
  }
  const isMistake = (part: Part): boolean => {
    if (part.isConsumer) {
      const hasOtherWork = part.hasActed && (isTarget(part) ? part.hasOtherInput : hasAnyOtherInput)
      return (!isAnyFed && !hasOtherWork) || part.emptyInputs.some(isMisspelled)
    }
    // A loop that ends may be a job. One that never ends is a heartbeat.
    if (part.hasActed) return isTarget(part) && !isAnyTested && (isEndless || !part.hasRepeated)
    const hasNotStarted = !running.has(part.name) && !part.hasConnected && !part.hasOutside
    return isTarget(part) ? hasNotStarted || !isAnyTested : hasNotStarted && !isAnyTested
  }
  return idle.filter(isMistake).map((part) => {
    const advice = part.isConsumer ? inputAdvice(part.emptyInputs, written) : START_IT
    const message = `${participation.idleClause(part)}, so the checks would pass without testing it (${MAY_IDLE}); ${advice}`
    return { process: part.name, isOfStuckRun: true, message }
  })
}

function inputAdvice(inputs: readonly string[], written: readonly string[]): string {
  if (inputs.some((topic) => written.includes(topic))) return 'let it read from the beginning, or send the input later'
  return written.length === 0 ? 'add a process that sends the input' : `records are sent only to ${written.join(', ')}`
}
