/** Runs one case of a property, and notices each way in which it can fail. */

import { setImmediate } from 'node:timers/promises'
import { type Case, type Context, type Property, Violation } from './property.ts'
import { type Story, Transcript } from './story.ts'

/** A case does no real I/O, so it needs tasks only to let promises settle. */
const TASKS_MAX = 200_000

export interface CaseResult {
  /** All states that the case has reached, also those that the property does not name. */
  readonly states: ReadonlySet<string>
  readonly failure: { readonly error: unknown; readonly story: Story } | undefined
  /** See `Transcript`. They end at the failure. */
  readonly told: readonly string[]
}

/** Only one case may run at a time in a thread. */
export async function runCase(
  property: Property,
  input: unknown,
  given: Pick<Context, 'rules' | 'isTold'>,
): Promise<CaseResult> {
  const states = new Set<string>()
  const transcript = new Transcript()
  const { setUp, tell, note } = transcript
  const context: Case = { reach: (state) => void states.add(state), setUp, tell, note, ...given }
  let failure: CaseResult['failure']
  let told: readonly string[] | undefined
  const fail = (error: unknown): void => {
    told ??= [...transcript.told]
    failure ??= { error, story: transcript.storyOf(error, property.statement) }
  }
  Violation.onCreated = fail
  // The part's own promises can fail too, and Node reports that only in its next task.
  process.on('unhandledRejection', fail)
  let hasEnded = false
  const check = async () => property.check(input, context)
  void check()
    .catch(fail)
    .then(() => {
      hasEnded = true
    })
  for (let tasks = 0; !hasEnded && tasks < TASKS_MAX; tasks++) await setImmediate()
  process.off('unhandledRejection', fail)
  Violation.onCreated = undefined
  if (!hasEnded) fail(new Violation('the last step waits for a promise that never settles'))
  return { states, failure, told: told ?? transcript.told }
}
