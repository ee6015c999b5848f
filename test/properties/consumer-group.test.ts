import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { groupRules } from '../../src/broker/groups/rules.ts'
import { amount } from '../support/amount.ts'
import { type ConsumerAct, type ConsumerActKind, ConsumerGroupModel, consumerActs } from './consumer-group-model.ts'

const WEIGHTS: Readonly<Partial<Record<ConsumerActKind, number>>> = { heartbeat: 12, giveBack: 5, lostAnswer: 2 }

const act: fc.Arbitrary<ConsumerAct> = fc.record({
  kind: fc.oneof(...consumerActs.map((kind) => ({ weight: WEIGHTS[kind] ?? 1, arbitrary: fc.constant(kind) }))),
  which: fc.nat(9),
  how: fc.nat(99),
})
const history = fc.array(act, { minLength: 10, maxLength: 120, size: 'max' })

function run(consumers: number, acts: readonly ConsumerAct[], rules = groupRules, haveOneName = false) {
  const model = new ConsumerGroupModel(consumers, rules, haveOneName)
  for (const each of acts) model.act(each)
  return model
}

describe('a group of the new protocol, whatever its members do', () => {
  it('never has two members with the same partition', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5 }), history, fc.boolean(), (consumers, acts, haveOneName) => {
        run(consumers, acts, groupRules, haveOneName)
      }),
      { numRuns: amount(1000, 150) },
    )
  })

  it('reaches its target assignment once nothing more happens', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5 }), history, (consumers, acts) => {
        const model = run(consumers, acts)
        expect(model.settle(30)).toBeLessThan(30)
        expect(model.problems()).toEqual([])
      }),
      { numRuns: amount(400, 120) },
    )
  })

  it('gives others the partitions of a member whose new pattern matches nothing', () => {
    const acts = [
      ['subscribe', 1, 1],
      ['subscribe', 0, 56],
      ['lostAnswer', 0, 0],
      ['look', 0, 0],
      ['heartbeat', 0, 0],
      ['subscribe', 0, 84],
      ['lostAnswer', 1, 0],
      ['lostAnswer', 0, 0],
      ['failOver', 0, 0],
      ['lostAnswer', 0, 0],
      ['heartbeat', 1, 0],
      ['heartbeat', 0, 0],
    ] as const
    const model = run(
      2,
      acts.map(([kind, which, how]) => ({ kind, which, how })),
    )
    model.settle(30)
    expect(model.problems()).toEqual([])
  })

  it('fails these checks if any of its rules is disabled', () => {
    const mutants = {
      isFree: { ...groupRules, isFree: () => true },
      hasGivenBack: { ...groupRules, hasGivenBack: () => true },
      isEpochAccepted: { ...groupRules, isEpochAccepted: () => true },
      isReleased: { ...groupRules, isReleased: () => true },
    }
    for (const [name, rules] of Object.entries(mutants)) {
      const property = fc.property(fc.integer({ min: 2, max: 5 }), history, (consumers, acts) => {
        run(consumers, acts, rules, name === 'isReleased')
      })
      expect(fc.check(property, { numRuns: 3000, endOnFailure: true }).failed, name).toBe(true)
    }
  })
})
