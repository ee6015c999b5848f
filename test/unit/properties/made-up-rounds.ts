/** Made-up properties and a pool that answers for them, so that the tests of the runner cost nothing. */

import { setImmediate } from 'node:timers/promises'
import type { Description } from '../../../src/properties/harness/property.ts'
import type { PropertiesReport, SearchChoice } from '../../../src/properties/report/properties-report.ts'
import type { PropertyResult, Tally } from '../../../src/properties/runner/result.ts'
import type { RoundTask } from '../../../src/properties/runner/round.ts'
import type { RoundPool } from '../../../src/properties/runner/round-pool.ts'
import { type SearchOptions, search } from '../../../src/properties/runner/search.ts'

const described = (name: string): Description => ({
  name,
  statement: `${name} holds.`,
  parts: ['broker/log'],
  guarantees: ['ordering'],
  states: ['common', 'rare'],
  cases: 5,
})

/** Rounds end in an order that has nothing to do with that of their seeds. */
export function poolOf(jobs: number, answer: (task: RoundTask) => Partial<Tally> | false = () => false) {
  const tasks: RoundTask[] = []
  const pool: RoundPool = {
    jobs,
    async runRound(task) {
      for (let turns = (tasks.push(task) * 7) % 5; turns >= 0; turns--) await setImmediate()
      return { rounds: 1, cases: 5, busyMs: 100, states: [{ name: 'common', cases: 5 }], ...answer(task) }
    },
    close: async () => undefined,
  }
  return { tasks, ...pool }
}

export function failing({ seed, mutant, shrinks }: RoundTask, message = 'a record is lost'): Partial<Tally> {
  return {
    failure: {
      seed,
      mutant,
      kind: 'safety',
      cause: { check: message, clause: null },
      message,
      story: shrinks ? ['Steps:', `Happened: ${message}`] : [],
    },
  }
}

/** Of the properties `a`, `b` and `c`. */
export function searched(options: Partial<SearchOptions>): Promise<readonly PropertyResult[]> {
  const properties = ['a', 'b', 'c'].map(described)
  const defaults = { seed: 1, rounds: 4, mutant: null, untilFailure: false, pool: poolOf(2), shouldStop: () => false }
  return search({ properties, ...defaults, ...options })
}

export function reportOf(results: readonly PropertyResult[], choice: Partial<SearchChoice> = {}): PropertiesReport {
  return {
    choice: { selection: ['ordering'], seed: 1, mutant: null, ...choice },
    guarantees: ['ordering'],
    results,
    wallMs: 1000,
    wasInterrupted: false,
    provenance: { command: 'samsa properties ordering', node: 'v20.19.0', machine: 'a machine' },
    samsa: 'samsa',
  }
}
