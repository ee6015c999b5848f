import { describe, expect, it } from 'vitest'
import type { Effect, RaftEvent } from '../../../../../src/broker/quorum/raft/raft-events.ts'
import { step } from '../../../../../src/broker/quorum/raft/step.ts'
import { checkStep } from '../../../../../src/broker/quorum/raft/step-check.ts'
import {
  born,
  electionState,
  leaderOf,
  logOf,
  surroundings,
  voteRequest,
} from '../../../../support/broker/raft-fixture.ts'

const around = surroundings()
const unattached = born(electionState(4), around)
const later = { ...around, nowUs: unattached.role.deadlineUs }
const timeout: RaftEvent = { type: 'deadline' }
const vote: RaftEvent = { type: 'request', token: 7, request: voteRequest(), isLast: false }

describe('the check of a Raft step', () => {
  it.each<[Effect['type'], RaftEvent, string]>([
    ['persist', vote, 'the election state is persisted'],
    ['answer', vote, 'a request gets one response'],
    ['role-changed', timeout, 'each new role is announced'],
    ['send', timeout, 'a node asks every other voter'],
  ])('notices a missing %s effect', (type, event, claim) => {
    const taken = step(unattached, event, later)
    checkStep(unattached, event, taken, later)
    const effects = taken.effects.filter((effect) => effect.type !== type)
    expect(() => checkStep(unattached, event, { ...taken, effects }, later)).toThrow(claim)
  })

  it('notices an election before the timeout', () => {
    const taken = step(unattached, timeout, later)
    expect(() => checkStep(unattached, timeout, taken, { ...later, nowUs: later.nowUs - 1 })).toThrow('time out early')
  })

  it('notices records that a majority has and the leader does not commit', () => {
    const alone = surroundings({ voters: [1] })
    const leader = leaderOf(5, alone)
    const flushed = { ...alone, log: logOf([5]) }
    const unmoved = { state: leader, effects: [] }
    expect(() => checkStep(leader, { type: 'log-moved' }, unmoved, flushed)).toThrow('a leader commits all')
  })
})
