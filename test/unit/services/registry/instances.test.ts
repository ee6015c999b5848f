import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { expectLateWriteToBeRejected } from '../../../support/registry/fencing.ts'
import { registration, startInstance } from '../../../support/registry/instance.ts'
import { order } from './in-memory.ts'

test('the broker rejects a late write of a replaced writer', async () => {
  await using cluster = await startCluster()
  await expectLateWriteToBeRejected(cluster)
})

test('two instances that both believe they are the writer never assign an id twice', async () => {
  await using cluster = await startCluster()
  const both = [await startInstance(cluster, { group: 'one' }), await startInstance(cluster, { group: 'other' })]
  const schemas = Array.from({ length: 8 }, (_, index) => registration(order([`field${index}`])))
  const answers = await Promise.all(
    schemas.map((schema, index) => both[index % 2]!.ask('POST', `subjects/s${index}/versions`, schema)),
  )
  const ids = answers.map((answer) => (answer as { id: number }).id)
  expect(ids.toSorted()).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  for (const { ask, registry } of both) {
    expect(await Promise.all(ids.map((id) => ask('GET', `schemas/ids/${id}`)))).toEqual(schemas)
    await registry.close()
  }
})

test('a change that was forwarded to the wrong instance is neither carried out nor forwarded again', async () => {
  await using cluster = await startCluster()
  const { registry, ask } = await startInstance(cluster)
  const request = { method: 'POST', path: ['subjects', 'a', 'versions'], query: new Map(), body: registration('int') }
  expect(await registry.handle({ ...request, forwardedTo: 'another' })).toMatchObject({ body: { error_code: 50004 } })
  expect(await ask('GET', 'subjects')).toEqual([])
  await registry.close()
})

test('an instance does not start in a group that serves another topic', async () => {
  await using cluster = await startCluster()
  const { registry } = await startInstance(cluster)
  await expect(startInstance(cluster, { topic: 'others', group: 'schema-registry' })).rejects.toThrow('uses the group')
  await registry.close()
})
