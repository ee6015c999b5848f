import { expect, it } from 'vitest'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import { openedTopics } from '../../../../src/workloads/order-processing/late-topics.ts'
import { orderProcessing } from '../../../../src/workloads/order-processing/order-processing.ts'
import { chooseBy } from '../../../support/workloads/choose.ts'
import { simulate } from '../../../support/workloads/simulated-run.ts'

it('members that subscribe by pattern process the orders in topics that are created later', async () => {
  const seeds = Array.from({ length: 20 }, (_, seed) => seed)
  const plans = seeds.map((seed) => orderProcessing.generate(chooseBy(seed), 30))
  const plan = plans.find(({ operations }) => operations.some(({ member }) => member?.pattern !== undefined))!
  const operations = await simulate(orderProcessing, plan, 1)
  const late = new Set(openedTopics(operations).map(({ name }) => name))
  const valuesOf = (f: 'send' | 'process') =>
    operations.flatMap((operation) => {
      if (operation.f !== f || operation.type !== 'ok') return []
      const records = operation.value.filter(({ key }) => late.has(key.slice(0, key.lastIndexOf('-'))))
      return records.map(({ value }) => value)
    })
  expect(valuesOf('send').length).toBeGreaterThan(0)
  expect([...new Set(valuesOf('process'))].sort()).toEqual(valuesOf('send').sort())
  expect(orderProcessing.judge(operations, new Removals())).toEqual([])
})
