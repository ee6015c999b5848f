/** The plans that must run in the same way everywhere. Each is run many times, so the sample takes the shortest. */

import type { Plan } from '../../src/sim/plan/plan.ts'
import { generatePlan } from '../../src/sim/swarm/single-broker-plan.ts'
import { amount } from '../support/amount.ts'

export const candidates: readonly Plan[] = Array.from({ length: 25 }, (_, index) => generatePlan(1000 + index))

const sizeOf = (plan: Plan): number => JSON.stringify(plan).length
const shortest = candidates.filter(({ faults }) => faults.length > 0).sort((a, b) => sizeOf(a) - sizeOf(b))

export const plans = amount(candidates, shortest.slice(0, 2))
export const seeds = plans.map(({ seed }) => seed)
