import { expect, it } from 'vitest'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import type { MemberProfile } from '../../../../src/workloads/history/operation.ts'
import { orderProcessing } from '../../../../src/workloads/order-processing/order-processing.ts'
import { inOtherProtocol } from '../../../../src/workloads/order-processing/protocol-moves.ts'
import type { PlannedOperation } from '../../../../src/workloads/workload.ts'
import { simulate } from '../../../support/workloads/simulated-run.ts'

const settled: MemberProfile = {
  group: 'billing',
  commits: 'after',
  protocol: 'consumer',
  assignor: 'uniform',
  sessionMs: 1000,
  pollMs: 2000,
}

it('a member that changes its protocol and back has its original settings', () => {
  expect(inOtherProtocol(settled)).toMatchObject({ group: 'billing', assignor: 'cooperative-sticky' })
  expect(inOtherProtocol(settled)).not.toHaveProperty('protocol')
  expect(inOtherProtocol(inOtherProtocol(settled))).toEqual(settled)
})

it.each([undefined, 'desk'])('a group that moves member by member forgets no order (instance %s)', async (instance) => {
  const topics = [{ name: 'orders', partitions: 3, settings: {} }]
  const nobody = { topic: '', partition: 0 }
  const memberOf = (index: number): MemberProfile =>
    instance === undefined ? settled : { ...settled, instance: `${instance}-${index}` }
  const shifts = [0, 1].flatMap((index): Omit<PlannedOperation, 'id'>[] => {
    const actor = `billing-${index}`
    const work = { ...nobody, actor, kind: 'work', count: 5 }
    const moved = inOtherProtocol(memberOf(index))
    return [
      { ...work, atMs: index * 100, member: memberOf(index) },
      { ...work, atMs: 3000 + index * 1500, member: moved },
      { ...work, atMs: 8000 + index * 1500, member: memberOf(index) },
    ]
  })
  const orders = Array.from({ length: 20 }, (_, index) => ({
    atMs: 500 * index,
    actor: 'shop',
    kind: 'send',
    topic: 'orders',
    partition: index % 3,
    count: 3,
  }))
  const operations = [...shifts, ...orders]
    .sort((one, other) => one.atMs - other.atMs)
    .map((operation, id): PlannedOperation => ({ ...operation, id }))
  const history = await simulate(orderProcessing, { topics, operations }, 1)
  const joins = history.flatMap((one) => (one.f === 'subscribe' && one.type === 'ok' ? [one.member?.protocol] : []))
  expect(joins.slice(0, 6).sort()).toEqual(['consumer', 'consumer', 'consumer', 'consumer', undefined, undefined])
  expect(orderProcessing.judge(history, new Removals())).toEqual([])
})
