import { expect, it, vi } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { SnapshotKeeper, type SnapshotKeeperOptions } from '../../../../src/broker/metadata/snapshot-keeper.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import type { QuorumNode } from '../../../../src/broker/quorum/quorum-node.ts'
import { snapshotRules } from '../../../../src/broker/quorum/snapshots/rules.ts'
import { snapshotFacts } from '../../../../src/broker/quorum/snapshots/snapshot-facts.ts'
import { snapshotPath } from '../../../../src/broker/quorum/snapshots/snapshot-files.ts'
import { decoded, topicIdOf, topicRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'
import type { MetadataRecord } from '../../../../src/protocol/metadata-records/table.ts'

type Listener = Parameters<QuorumNode['listen']>[0]

it('a snapshot taken during a transaction has the timestamp of the last record before it', async () => {
  const machine = new SimulatedMachine()
  const { world } = machine
  world.disk.makeDirectory(METADATA_PARTITION)
  const image = new MetadataImage()
  const listeners: Listener[] = []
  const quorum = {
    listen: (listener: Listener) => listeners.push(listener),
    snapshotTaken: vi.fn(),
    retain: vi.fn(),
    voterSetBefore: () => ({ members: [] }),
  }
  const settings = new BrokerSettings({ 'metadata.log.max.snapshot.interval.ms': '1000' })
  const options = { world, observer: new Observer(world.trace), settings, rules: snapshotRules, quorum, image }
  new SnapshotKeeper(options as unknown as SnapshotKeeperOptions)
  const commit = (baseOffset: number, timestamp: number, record: MetadataRecord) => {
    const batch = { baseOffset, endOffset: baseOffset + 1, epoch: 1, records: [record], bytes: 1, timestamp }
    image.apply(batch)
    listeners[0]!.committed?.(batch)
  }

  commit(0, 100, topicRecord('orders', topicIdOf(1)))
  await machine.run(
    new Promise<void>((resolve) =>
      world.clock.setTimer(1_000_000, () => {
        world.promises.mark()
        resolve()
      }),
    ),
  )
  commit(1, 200, decoded({ type: 'BeginTransactionRecord', version: 0 }))
  await machine.runEvents(50)

  const path = snapshotPath(METADATA_PARTITION, { endOffset: 1, epoch: 1 })
  expect(await machine.run(snapshotFacts(world, path))).toMatchObject({ timestamp: 100 })
})
