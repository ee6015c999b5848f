/** Runs the property suites as `npm run test:properties` does, one round for each request. */

import { allProperties } from '../../properties/harness/catalog.ts'
import { Trial } from '../../properties/harness/trial.ts'

const properties = await allProperties()

/** The properties take turns, so `turn` selects both the property and its seed. */
export async function runRound(turn: number) {
  const property = properties[turn % properties.length]!
  const trial = new Trial(property, { seed: Math.floor(turn / properties.length), shrinks: false })
  await trial.runRound()
  const { cases, reached, failure } = trial
  const violation = failure === undefined ? null : `${property.name}, seed ${failure.seed}: ${failure.error}`
  return { hash: [property.name, ...reached.values()].join(), events: cases, counters: [], violation }
}
