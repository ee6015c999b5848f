import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type GroupRules, groupRules } from '../../src/broker/groups/rules.ts'
import { BrokenGroupLaw } from './group-laws.ts'
import { type GroupAct, type GroupActKind, GroupModel, type GroupModelOptions } from './group-model.ts'

const WEIGHTS: Readonly<Record<GroupActKind, number>> = {
  goOn: 40,
  loseAnswer: 2,
  restart: 2,
  leave: 1,
  commit: 6,
  commitAsBefore: 4,
  wake: 2,
  goOnAsBefore: 20,
  commitRecord: 12,
  giveUpRecord: 1,
  failOver: 1,
  passTime: 12,
}
const KINDS = Object.entries(WEIGHTS).flatMap(([kind, weight]) =>
  Array<GroupActKind>(weight).fill(kind as GroupActKind),
)

type Options = Omit<GroupModelOptions, 'rules'>

function schedules(length: number): fc.Arbitrary<GroupAct[]> {
  const act = fc.record({ kind: fc.constantFrom(...KINDS), which: fc.nat(999), how: fc.nat(255) })
  return fc.array(act, { minLength: length / 2, maxLength: length, size: 'max' })
}

const groups = fc.record({ members: fc.integer({ min: 1, max: 5 }), staticEvery: fc.nat(3) })

function live(rules: GroupRules, options: Options, acts: readonly GroupAct[]): GroupModel {
  const model = new GroupModel({ ...options, rules })
  for (const act of acts) model.act(act)
  return model
}

/** Whether every member has its part of one generation. */
function isSettled({ members, group }: GroupModel): boolean {
  const isIn = members.every(({ wants, generation }) => wants === 'heartbeat' && generation === group?.generation)
  return isIn && group?.phase.kind === 'stable' && group.members.size === members.length
}

/** When nothing fails any more, everybody is in the group before long, and nobody else is. */
function recovers(model: GroupModel): void {
  const endMs = model.nowMs + 15 * 60_000
  while (!isSettled(model) && model.nowMs < endMs) {
    for (const member of model.members) model.goOn(member)
    for (let left = 10; left > 0; left--) model.commitRecord()
    model.passTime(1000)
  }
  expect(isSettled(model), 'all members have their part in one generation').toBe(true)
  expect(model.unanswered, 'every request is answered').toEqual([])
}

describe('a classic group', () => {
  it('keeps its invariants through failovers, lost responses and changing members, and settles afterwards', () => {
    fc.assert(
      fc.property(groups, schedules(200), (options, acts) => recovers(live(groupRules, options, acts))),
      { numRuns: Number(process.env['SAMSA_GROUP_RUNS'] ?? 300) },
    )
  })
})

describe('a broken rule is found:', () => {
  const mutants: Readonly<Record<string, Partial<GroupRules>>> = {
    'requests of an earlier generation are taken': { isCurrent: () => true },
    'commits are not checked': { commitProblem: () => undefined },
    'two lives of a static member live side by side': { replacesStaticMembers: false, isReplaced: () => false },
    'members receive assignments that may be lost': { tellsCommittedOnly: false },
  }
  for (const [name, change] of Object.entries(mutants)) {
    it(name, () => {
      const rules = { ...groupRules, ...change }
      const details = fc.check(
        fc.property(groups, schedules(300), (options, acts) => {
          live(rules, options, acts)
        }),
        { numRuns: 5000, endOnFailure: true, seed: 1 },
      )
      expect(details.failed).toBe(true)
      expect(details.errorInstance).toBeInstanceOf(BrokenGroupLaw)
    })
  }
})
