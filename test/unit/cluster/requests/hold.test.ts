import { expect, test } from 'vitest'
import type { ScriptedAnswer } from '../../../../src/cluster/requests/script.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'

/** A cluster that holds a producer's first record. */
async function holding(answer: ScriptedAnswer = {}) {
  const cluster = await startCluster({ topics: ['orders'] })
  const script = cluster.respond('Produce', { hold: true, ...answer })
  const producer = cluster.client().producer({ lingerMs: 0, idempotent: false })
  const send = (key: string) => producer.send({ topic: 'orders', key, value: null })
  const first = send('first')
  await script.waitUntilFired()
  return { cluster, script, producer, send, first, [Symbol.asyncDispose]: () => cluster.close() }
}

test('a held request is executed when it is released, before those that followed it', async () => {
  await using held = await holding()
  const second = held.send('second')
  expect(await held.cluster.records('orders')).toEqual([])
  held.script.cancel()
  expect([await held.first, await second]).toMatchObject([{ offset: 0 }, { offset: 1 }])
})

test('with carriedOut, the record is in the log while its response is held', async () => {
  await using held = await holding({ carriedOut: true })
  expect(await held.cluster.records('orders')).toHaveLength(1)
  expect(await Promise.race([held.first, 'waiting'])).toBe('waiting')
  held.script.cancel()
  expect(await held.first).toMatchObject({ kind: 'acknowledged' })
})

test('a dropped request is not executed, so its retry is no duplicate', async () => {
  await using held = await holding()
  held.script.drop()
  expect(await held.first).toMatchObject({ offset: 0 })
  expect(held.cluster.requestCounts.Produce).toBe(2)
})

test('the request of a client that has disconnected is not executed at the release', async () => {
  await using held = await holding()
  held.producer.close()
  await held.cluster.records('orders')
  held.script.cancel()
  const later = held.cluster.respond('Produce', { delayMs: 20 })
  await held.cluster.client().producer().send({ topic: 'orders', key: 'later', value: null })
  expect(later.answered).toBe(1)
  await held.cluster.waitForRecords('orders', [{ key: 'later' }], { withinMs: 0 })
})

test('an error is returned after the hold', async () => {
  await using held = await holding({ error: 'INVALID_RECORD' })
  held.script.cancel()
  expect(await held.first).toMatchObject({ error: 'INVALID_RECORD' })
})
