import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type ControllerRules, controllerRules } from '../../src/broker/controller/rules.ts'
import type { PartitionImage } from '../../src/broker/metadata/partition-image.ts'
import { amount } from '../support/amount.ts'
import { BROKERS, PartitionModel, type Setup, type Step } from './partition-model.ts'

const broker = fc.constantFrom(...BROKERS)
const replicas = fc.uniqueArray(broker, { minLength: 1, maxLength: 3 })

const setup: fc.Arbitrary<Setup> = fc.record({
  replicas,
  minInSync: fc.integer({ min: 1, max: 3 }),
  tracksEligible: fc.boolean(),
  mayBeUnclean: fc.boolean(),
})

const ofBroker = fc.tuple(
  fc.constantFrom('fence', 'fence', 'register', 'serve', 'serve', 'drop', 'take-in', 'lose-power'),
  broker,
)
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 8, arbitrary: ofBroker.map(([kind, id]) => ({ kind, broker: id }) as Step) },
  { weight: 4, arbitrary: fc.constant<Step>({ kind: 'produce' }) },
  { weight: 1, arbitrary: fc.integer({ min: 1, max: 3 }).map((minInSync): Step => ({ kind: 'require', minInSync })) },
  { weight: 1, arbitrary: replicas.map((to): Step => ({ kind: 'move', replicas: to })) },
  {
    weight: 1,
    arbitrary: fc
      .constantFrom('online' as const, 'preferred' as const)
      .map((election): Step => ({ kind: 'elect', election })),
  },
)
const steps = fc.array(step, { minLength: 20, maxLength: 80, size: 'max' })

function isWithin(some: readonly number[], all: readonly number[]): boolean {
  return some.every((id) => all.includes(id)) && new Set(some).size === some.length
}

/** `expect` takes too long to be asked so often. */
function must(claim: boolean, what: string, state: unknown): void {
  if (!claim) throw new Error(`${what}: ${JSON.stringify(state)}`)
}

function checkState({ tracksEligible }: Setup, { partition, minInSync }: PartitionModel): void {
  const { leader, isr, eligibleLeaderReplicas: eligible, replicas: all, lastKnownElr, directories } = partition
  const isEnough = isr.length > 0 && isr.length >= Math.min(minInSync, all.length)
  must(leader === -1 || isr.includes(leader), 'who leads is in sync', partition)
  must(isWithin(isr, all) && isWithin(eligible, all), 'only replicas are in sync or eligible', partition)
  must(!eligible.some((id) => isr.includes(id)), 'who is in sync is not eligible besides', partition)
  must(directories.length === all.length, 'each replica has a directory', partition)
  must(leader === -1 || lastKnownElr.length === 0, 'the last leader is remembered while there is none', partition)
  must(tracksEligible || isr.length > 0, 'the last one in sync stays', partition)
  must(tracksEligible || eligible.length === 0, 'nobody is eligible where that is not tracked', partition)
  must(!isEnough || eligible.length === 0, 'who may lack committed records is not eligible', partition)
}

function checkChange({ mayBeUnclean }: Setup, before: PartitionImage, after: PartitionImage): void {
  const change = { before, after }
  must(after.partitionEpoch === before.partitionEpoch + 1, 'every change has an epoch', change)
  const isLed = after.leader !== before.leader || !isWithin(before.replicas, after.replicas)
  const isUnclean = after.leaderRecoveryState === 1 && (before.leaderRecoveryState === 0 || isLed)
  const leaderEpoch = before.leaderEpoch + (isLed ? 1 : 0)
  must(isUnclean || after.leaderEpoch === leaderEpoch, 'an epoch begins with a leader, or without a replica', change)
  if (before.leaderRecoveryState === 1 || after.leaderRecoveryState === 0) return
  must(after.isr.length === 1 && after.isr[0] === after.leader, 'a leader recovers alone', change)
  const isLastKnown = before.lastKnownElr.length === 1 && before.lastKnownElr[0] === after.leader
  must(mayBeUnclean || isLastKnown, 'a leader that may lack records leads only where that is allowed', change)
}

describe('a partition, whatever happens to its brokers', () => {
  it('is consistent after every change, and its epochs rise as they must', () => {
    fc.assert(
      fc.property(setup, steps, (given, taken) => {
        const model = new PartitionModel(given)
        for (const each of taken) {
          const change = model.take(each)
          if (change !== undefined) checkChange(given, change.before, change.after)
          checkState(given, model)
        }
      }),
      { numRuns: amount(2000, 500) },
    )
  })

  it('has a leader whenever a replica could lead without a loss', () => {
    fc.assert(
      fc.property(setup, steps, (given, taken) => {
        const model = new PartitionModel(given)
        for (const each of taken) {
          model.take(each)
          must(model.partition.leader >= 0 || model.candidates.length === 0, 'somebody leads', model.partition)
        }
      }),
      { numRuns: 1000 },
    )
  })

  it('never silently loses acknowledged records if eligible replicas are tracked', () => {
    fc.assert(fc.property(setup, steps, losesNothing()), { numRuns: amount(8000, 2000) })
  })

  it.each<[string, Partial<ControllerRules>]>([
    ['the last member of an ISR stays in it', { mayEmptyIsr: () => false }],
    ['every process is assumed to have stopped cleanly', { wasStoppedCleanly: () => true }],
  ])('would lose acknowledged records if %s', (_what, broken) => {
    const found = fc.check(fc.property(setup, steps, losesNothing({ ...controllerRules, ...broken })), {
      numRuns: 20_000,
      seed: 1,
    })
    expect(found.failed).toBe(true)
  })
})

function losesNothing(rules = controllerRules) {
  return (given: Setup, taken: readonly Step[]): void => {
    const model = new PartitionModel({ ...given, tracksEligible: true, mayBeUnclean: false }, rules)
    for (const each of taken) {
      model.take(each)
      if (model.loss !== undefined) throw new Error(model.loss)
    }
  }
}
