/** Runs the property suites as `npm run test:properties` does, one round for each request. */

import { allProperties } from '../../src/properties/harness/catalog.ts'
import { nextInTurn, Trial } from '../../src/properties/harness/trial.ts'

const shares = (await allProperties()).map((property) => ({ property, cpuSeconds: 0, cases: 0 }))

/** Without a name, the properties take turns. */
export async function runRound(seed: number, name?: string) {
  const share = shares.find(({ property }) => property.name === name) ?? nextInTurn(shares)
  const { property } = share
  const trial = new Trial(property, { seed, shrinks: false })
  await trial.runRound()
  share.cpuSeconds += trial.cpuSeconds
  share.cases += trial.cases
  const { cases, reached, failure } = trial
  const violation = failure === undefined ? null : `${property.name}, seed ${failure.seed}: ${failure.error}`
  return { property: property.name, hash: [...reached.values()].join(), events: cases, counters: [], violation }
}
