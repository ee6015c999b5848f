/** Each finding happens on Apache Kafka with the real client, and the same incident is harmless with the remedy. */

import { afterAll, describe, expect, it } from 'vitest'
import type { WhatIfSetup } from '../../../src/index.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { apacheKafka } from '../../support/processes/commands.ts'
import { python } from './applications.ts'
import { findings, harmless, type StagedFinding, slowMembers } from './findings.ts'
import { LinkedCluster } from './linked-cluster.ts'
import { Scene, WATCH_MS } from './scene.ts'
import { holdsWithin, until } from './until.ts'

let shared: LinkedCluster | undefined
afterAll(() => shared?.close())

/** The cases share a cluster for as long as they have the same brokers and settings. */
async function clusterFor(setup: WhatIfSetup): Promise<LinkedCluster> {
  if (shared !== undefined && shared.settings === setup.settings && shared.brokers.length === setup.brokers)
    return shared
  shared?.close()
  shared = new LinkedCluster(setup)
  await shared.open()
  return shared
}

async function inScene(setup: WhatIfSetup, isRemedied: boolean, play: (scene: Scene) => Promise<void>): Promise<void> {
  const scene = await Scene.open(await clusterFor(setup), setup, isRemedied)
  try {
    await play(scene)
  } catch (error) {
    process.stderr.write(scene.log)
    throw error
  } finally {
    await scene.close()
  }
}

function expectHarm({ question, incident, setup, remedy }: StagedFinding, isRemedied: boolean): Promise<void> {
  return inScene(isRemedied ? { ...setup, ...remedy } : setup, isRemedied, async (scene) => {
    await incident.stage(scene)
    const { happened, records } = await scene.outcome()
    const seen = `${isRemedied ? 'with' : 'without'} the remedy: ${JSON.stringify(records)}`
    expect(happened[question], seen).toBe(!isRemedied)
  })
}

/** The idle consumer is replaced while the other is in its handler. Its partition is read only when that handler has ended. */
async function expectWaitForHandler(scene: Scene): Promise<void> {
  const { cluster, topic, roles } = scene
  const send = (partition: number, record: number) =>
    cluster.ask((client) => client.producer().send({ topic, partition, value: String(record) }))
  const consumers = [scene.startConsumer(), scene.startConsumer()]
  for (const consumer of consumers) consumer.workMs = 1
  let last = 0
  const ownerOf = async (partition: number) => {
    const record = ++last
    await send(partition, record)
    await until('a consumer has the record', () => consumers.some(({ handled }) => handled.includes(record)))
    return consumers.find(({ handled }) => handled.includes(record))!
  }
  await until('each consumer has a partition', async () => (await ownerOf(0)) !== (await ownerOf(1)))
  const idle = await ownerOf(0)
  const busy = consumers.find((each) => each !== idle)!
  const slow = ++last
  busy.stuckAt = slow
  await send(1, slow)
  await until('a consumer is in its handler', () => busy.received.includes(slow))
  await idle.stop()
  const waiting = ++last
  await send(0, waiting)
  const joins = scene.intercept(roles.coordinator, apis.joinGroup, 'pass')
  const next = scene.startConsumer()
  next.workMs = 1
  await until('the next consumer asks to join', () => joins() > 0)
  const isRead = () => [busy, next].some(({ received }) => received.includes(waiting))
  expect(await holdsWithin(WATCH_MS, isRead)).toBe(false)
  busy.finish(slow)
  await until('the partition is read', isRead)
}

describe.skipIf(apacheKafka === undefined)('on Apache Kafka (set SAMSA_APACHE_KAFKA)', () => {
  for (const finding of findings) {
    it(`${finding.setup.client}: ${finding.name}${finding.remedy ? ', but not with the remedy' : ''}`, async ({
      skip,
    }) => {
      skip(finding.setup.client === 'librdkafka' && python === undefined, 'set SAMSA_PYTHON')
      if (finding.remedy !== undefined) await expectHarm(finding, true)
      await expectHarm(finding, false)
    })
  }

  for (const setup of slowMembers) {
    it(`${setup.client}: a rebalance waits for a slow handler`, async ({ skip }) => {
      skip(setup.client === 'librdkafka' && python === undefined, 'set SAMSA_PYTHON')
      await inScene(setup, false, expectWaitForHandler)
    })
  }

  for (const { name, setup, incident } of harmless.toReversed()) {
    it(`${setup.client}: no harm if ${name}`, async ({ skip }) => {
      skip(setup.client === 'librdkafka' && python === undefined, 'set SAMSA_PYTHON')
      await inScene(setup, true, async (scene) => {
        await incident.stage(scene)
        const { happened, records } = await scene.outcome()
        expect(Object.values(happened), JSON.stringify(records)).not.toContain(true)
        expect(records.stored).toEqual(records.acknowledged.toSorted((a, b) => a - b))
      })
    })
  }
})
