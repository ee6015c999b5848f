import { expect, test } from 'vitest'
import { faultlessPlan } from '../../../../src/properties/fixtures/faultless-plan.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { applicationNames, applicationOperations } from '../../../../src/workloads/changing-topics/applications.ts'
import { finalLogsOf } from '../../../../src/workloads/oracles/acknowledged.ts'
import { immediateHost } from '../../../support/worlds/immediate-host.ts'

/** The least and the most records that each application's topic has after eight seconds. */
const recordsLeft: Readonly<Record<string, readonly [number, number]>> = {
  'writes records': [40, 40],
  'creates a topic with a short retention': [0, 0],
  'creates a compacted topic': [6, 39],
  'deletes records': [20, 20],
  'lowers retention.ms': [0, 0],
  'raises retention.ms': [40, 40],
  'turns compaction on': [6, 79],
  'recreates a topic with the same settings': [5, 5],
  'recreates a topic with other settings': [0, 0],
  'deletes records and later recreates the topic': [5, 5],
}

test.each(applicationNames)('an application that %s violates no invariant', async (name) => {
  const { violations, history } = await simulate(faultlessPlan(applicationOperations(name, 0, 8000)), immediateHost())
  expect(violations).toEqual([])
  expect(history.filter(({ type }) => type === 'fail' || type === 'info')).toEqual([])
  const [least, most] = recordsLeft[name]!
  const left = finalLogsOf(history).get('app-0')?.length
  expect(left).toBeGreaterThanOrEqual(least)
  expect(left).toBeLessThanOrEqual(most)
})
