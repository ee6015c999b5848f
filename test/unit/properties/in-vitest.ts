/** Runs a property briefly in `npm test`. The seed and the number of rounds are fixed, so the result does not depend on the machine. */

import { describe, expect, it } from 'vitest'
import type { Property } from '../../../src/properties/harness/property.ts'
import { Trial } from '../../../src/properties/harness/trial.ts'
import { mutantNamed } from '../../../src/sim/mutants/table.ts'
import { amount, everyNth } from '../../support/amount.ts'
import { failureOf } from './failure-text.ts'

const ROUNDS = amount(20, 2)
/** A rare state or a mutant may take this many rounds. */
const ROUNDS_MAX = 100

/** `mutants` are those that the property must catch. `npm test` tries one in four of them, starting with the first. */
export function testProperty(property: Property, mutants: readonly string[] = []): void {
  describe(property.name, () => {
    it(property.statement, async () => {
      const trial = new Trial(property, { seed: 1 })
      const isEnough = () => trial.rounds >= (trial.unreached.length > 0 ? ROUNDS_MAX : ROUNDS)
      while (trial.failure === undefined && !isEnough()) await trial.runRound()
      if (trial.failure !== undefined) expect.fail(failureOf(trial))
      expect(trial.unreached, 'the states that were not reached').toEqual([])
    })

    for (const name of everyNth(4, mutants))
      it(`catches ${name}`, async () => {
        const mutant = mutantNamed(name) ?? expect.fail(`There is no mutant ${name}.`)
        const trial = new Trial(property, { seed: 1, mutant, shrinks: false })
        while (trial.failure === undefined && trial.rounds < ROUNDS_MAX) await trial.runRound()
        const { seed } = trial.failure ?? expect.fail(`${trial.cases} cases have passed.`)
        if (seed <= ROUNDS) return
        const control = new Trial(property, { seed })
        await control.runRound()
        expect(failureOf(control), 'the same round without the mutant').toBeUndefined()
      })
  })
}

/** A round that has failed once. It draws the same cases only as long as the property's commands stay the same. */
export function testRound(name: string, property: Property, seed: number): void {
  it(name, async () => {
    const trial = new Trial(property, { seed, shrinks: false })
    await trial.runRound()
    expect(failureOf(trial)).toBeUndefined()
  })
}
