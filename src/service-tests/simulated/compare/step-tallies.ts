/** Counts how the sends, statements and calls of one run have ended, by site. */

import type { Step } from '../../../sim/faults/step.ts'
import { routeOf } from '../../../sim/faults/step.ts'
import { isRead } from '../../judge/sites/routes.ts'
import type { StepFailure, StepTally } from '../../judge/sites/step-health.ts'
import type { StepResult } from '../network/party.ts'
import { REGISTRY_HOST } from '../network/router.ts'
import { siteOf } from './site-recorder.ts'

export interface Tally extends StepTally {
  readonly process: string
  /** The attempts of the whole run, including those before the first input. */
  total: number
  attempts: number
  lastChange: number
  isWrite: boolean
  hasChanged: boolean | undefined
  readonly failures: StepFailure[]
  /** The indexes of the attempts that have failed. */
  readonly failed: Set<number>
}

/** Any other statement counts as a write once it has changed something. */
const WRITE = /^(insert|update|delete|merge|findAndModify)$/i

export class StepTallies {
  readonly #bySite = new Map<string, Tally>()

  get all(): readonly Tally[] {
    return [...this.#bySite.values()]
  }

  hasFailed(site: string, attempt: number): boolean {
    return this.#bySite.get(site)?.failed.has(attempt) === true
  }

  /** The input begins now. */
  begin(): void {
    for (const tally of this.#bySite.values()) {
      tally.attempts = 0
      tally.lastChange = 0
      tally.failures.length = 0
      tally.failed.clear()
    }
  }

  note(process: string, step: Step['step'], result: StepResult): void {
    const { failure, hasChanged } = result
    const target = result.target && routeOf(result.target)
    const site = siteOf({ ...result, process, step, target })
    const tally = this.#bySite.getOrInsertComputed(site, (): Tally => {
      return {
        site,
        process,
        ...subjectOf({ ...result, target }),
        total: 0,
        attempts: 0,
        lastChange: 0,
        hasChanged,
        failures: [],
        failed: new Set(),
      }
    })
    tally.total++
    tally.attempts++
    if (hasChanged) tally.lastChange = tally.attempts
    tally.hasChanged ||= hasChanged
    tally.isWrite ||= hasChanged === true
    if (failure === undefined) return
    tally.failed.add(tally.attempts - 1)
    const at = tally.failures.findIndex(({ code }) => code === failure.code)
    if (at < 0) tally.failures.push({ ...failure, count: 1 })
    else tally.failures[at] = { ...failure, count: tally.failures[at]!.count + 1 }
  }
}

function subjectOf({ name, target, hasChanged }: StepResult): Pick<Tally, 'place' | 'database' | 'isWrite'> {
  if (name === undefined) return { place: target!, isWrite: true }
  if (hasChanged !== undefined) {
    const [database, verb = '', ...table] = name.split(' ')
    return { place: [database, ...table.slice(-1)].join('.'), database, isWrite: WRITE.test(verb) }
  }
  const [method = '', path = ''] = target?.split(' ') ?? []
  // Registering a schema again changes nothing.
  return { place: name + path, isWrite: !isRead(method) && name !== REGISTRY_HOST }
}
