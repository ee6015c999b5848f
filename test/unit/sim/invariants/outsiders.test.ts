import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { backups } from '../../../../src/sim/invariants/disk/faults.ts'
import { invalidRequestsAreRefused } from '../../../../src/sim/invariants/responses/refusals.ts'
import type { OutsideFact } from '../../../../src/sim/model/facts.ts'

function violationsOf(fact: OutsideFact): readonly string[] {
  const cluster = new ObservedCluster({ invariants: [backups, invalidRequestsAreRefused], nodes: [1, 2] })
  cluster.model.apply(fact)
  return cluster.violations.map((violation) => violation.replace(/^.*?: /, ''))
}

const intact = { summary: 'without a defect' }
const torn = { summary: 'that is torn', refusal: ['SnapshotError', 'footer'] }

test.each([
  [intact, { appliedEnd: 10 }, []],
  [torn, { error: 'SnapshotError: no footer' }, []],
  [torn, { appliedEnd: 10 }, ['a backup of node 1 that is torn starts']],
  [intact, { error: 'Error: no' }, ['a backup of node 1 without a defect does not start: Error: no']],
  [torn, { error: 'TypeError: footer' }, [expect.stringContaining('does not mention "SnapshotError"')]],
  [intact, { appliedEnd: 9 }, [expect.stringContaining('below offset 9, but had that below 10')]],
])('a start on a backup %j with the outcome %j', (defect, outcome, expected) => {
  expect(violationsOf({ type: 'BackupRestored', node: 1, defect, completeTo: 10, outcome })).toEqual(expected)
})

test('an invalid request must get the error for its flaw', () => {
  const request = { node: 1, api: 'Vote', flaw: 'vote-for-other-topic', expected: errorCode.INVALID_REQUEST }
  expect(violationsOf({ type: 'InvalidRequestAnswered', ...request, error: errorCode.INVALID_REQUEST })).toEqual([])
  expect(violationsOf({ type: 'InvalidRequestAnswered', ...request, error: errorCode.NONE })).toEqual([
    'controller 1 responds to an invalid Vote (vote-for-other-topic) with NONE instead of INVALID_REQUEST',
  ])
})
