import { expect, test } from 'vitest'
import { writersOf } from '../../../../../src/service-tests/judge/diagnosis/evidence.ts'
import { StoppedConsumers } from '../../../../../src/service-tests/judge/diagnosis/stopped-consumers.ts'
import { lastingDifferences } from '../../../../../src/service-tests/judge/findings/lasting-differences.ts'
import { BOTH, explained, stepsOf, UPDATE } from './explained.ts'

test('the steps that prove a cause are shown, however many others there are', () => {
  const { steps } = explained(
    'stuck',
    'error',
    BOTH,
    `${'select1 '.repeat(2)}insert1 update1 delete1 end1 send1! leave`,
  )
  expect(steps).toContainEqual(expect.objectContaining({ what: 'leave the group', isDecisive: true }))
})

test('a consumer has stopped if it has left its group, or has long not fetched', () => {
  const consumers = new StoppedConsumers()
  const after = (api: string, seconds: number) => {
    consumers.note({ who: 'shop-1', process: 'shop' }, api, { groupId: 'shop' }, seconds * 1e6)
    return consumers.steps(seconds * 1e6).map(({ site }) => site)
  }
  expect([after('Fetch', 0), after('LeaveGroup', 1), after('JoinGroup', 2), after('Heartbeat', 9)]).toEqual([
    [],
    ['shop: leave the group'],
    [],
    ['shop: fetch for the last time'],
  ])
  consumers.noteExit('shop-1')
  expect(consumers.steps(1e9)).toEqual([])
})

test('a repeated request shows both its writes, although they have no marks', () => {
  const { diagnosis, steps } = explained(
    'added db.orders',
    'kill',
    'insert end respond',
    'insert end* exit insert end respond',
    { hasRequests: true },
  )
  expect(diagnosis!.mistake).toBe('not-idempotent')
  expect(steps!.filter(({ what }) => what === 'db INSERT orders')).toHaveLength(2)
})

test('a wrong value outlasts a standstill once all events of its entity are done', () => {
  const place = { kind: 'table', name: 'db.orders' } as const
  const differences = [
    { kind: 'changed', place, inputs: ['order-1001001'], item: new Map(), count: 1, expectedCount: 1 },
  ] as const
  const after = (steps: string) =>
    lastingDifferences({ differences, steps: stepsOf(steps), healthy: stepsOf(`insert1 commit1 ${UPDATE}`) })
  expect([after('insert1 commit1 update1!'), after('insert1 commit1 update1! commit1')]).toEqual([[], differences])
})

test('the steps are those of the input that was hurt', () => {
  const { steps } = explained('lost invoices', 'error', BOTH, 'insert2 send2 insert1 send1! commit2 commit1')
  expect(steps!.map(({ what }) => what)).toEqual([
    'db INSERT orders (order-1001001)',
    'send to invoices (order-1001001), which fails',
    'commit offsets (order-1001001)',
  ])
})

test('the writers of a place are those that name it, or else all writes to its database', () => {
  const steps = stepsOf('select insert send retry')
  expect(writersOf({ kind: 'topic', name: 'invoices' }, steps)).toEqual(['shop: send to invoices'])
  expect(writersOf({ kind: 'table', name: 'db.history' }, steps)).toEqual(['shop: db INSERT orders'])
})

test('the steps show the error that is new after the fault, and not one that the service always logs', () => {
  const error = (what: string) => ({ atUs: 0, who: 'shop-1', what, severity: 'error', pattern: what }) as const
  const fault = { atUs: 0, who: 'fault', what: 'a kill', fault: true } as const
  const timeline = [error('no metrics server'), fault, error('no metrics server'), error('mail failed')]
  const { steps = [] } = explained('stuck', 'kill', 'send1', 'send1', {}, timeline)
  expect(steps.filter(({ severity }) => severity === 'error').map(({ what }) => what)).toEqual(['mail failed'])
})
