import { beforeEach, describe, expect, it } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import type { BrokerEvent } from '../../../../src/broker/observe/events.ts'
import { Client } from '../../../../src/client/client.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'

const listen = { host: 'node-1', port: 9092 }
let machine: SimulatedMachine
let broker: Broker

beforeEach(async () => {
  machine = new SimulatedMachine()
  broker = await machine.run(Broker.start(machine.world, { listen }))
  const client = new Client(machine.world, { bootstrap: [listen], clientId: 'test' })
  await machine.run(client.createTopics([{ name: 'orders', numPartitions: 200 }]))
  client.close()
})

/** Records that the last start was delivered from the log, and snapshots there are in the end. */
async function killAndStart(): Promise<{ readonly replayed: number; readonly snapshots: number }> {
  machine.crash('kill')
  const told = machine.events.length
  broker = await machine.run(Broker.start(machine.startProcess(), { listen }))
  const loaded = machine.events.slice(told).find(({ type }) => type === 'SnapshotLoaded')
  const from = loaded === undefined ? 0 : (loaded as unknown as { readonly endOffset: number }).endOffset
  const replayed = broker.image.endOffset - from
  await machine.runEvents(50)
  const snapshots = machine.names(METADATA_PARTITION).filter((name) => name.endsWith('.checkpoint')).length
  return { replayed, snapshots }
}

it('a broker that is writing a snapshot finishes it before it stops', async () => {
  machine.crash('kill')
  const settings = { 'metadata.log.max.record.bytes.between.snapshots': '1' }
  broker = await machine.run(Broker.start(machine.startProcess(), { listen, settings }))
  await machine.run(broker.stop())
  const events = machine.events as readonly BrokerEvent[]
  const untilClosing = events.slice(
    0,
    events.findIndex(({ type }) => type === 'LogsClosing'),
  )
  const begun = untilClosing.filter((event) => event.type === 'StateEntered' && event.state === 'writing-snapshot')
  expect(begun.length).toBeGreaterThan(0)
  expect(untilClosing.filter(({ type }) => type === 'SnapshotWritten')).toHaveLength(begun.length)
})

describe('a broker that is killed again and again', () => {
  it('takes a snapshot after a start that applied very many metadata records, and the next one begins there', async () => {
    const first = await killAndStart()
    expect(first).toMatchObject({ snapshots: 0 })
    const second = await killAndStart()
    const third = await killAndStart()
    const fourth = await killAndStart()
    // Each start lets 200 partitions be led by nobody, and led again.
    expect(second.replayed - first.replayed).toBeGreaterThanOrEqual(400)
    expect([second.snapshots, third.snapshots, fourth.snapshots]).toEqual([1, 1, 1])
    expect(third.replayed).toBeLessThan(500)
  })

  it('loads the same state from the snapshot as from the log', async () => {
    await killAndStart()
    await killAndStart()
    const { endOffset, epoch, hash } = broker.image.freeze()
    machine.crash('kill')
    const told = machine.events.length
    await machine.run(Broker.start(machine.startProcess(), { listen }))
    const snapshot = { type: 'SnapshotLoaded', endOffset, epoch }
    expect(machine.events.slice(told)).toContainEqual(expect.objectContaining(snapshot))
    const applied = machine.events.slice(told).find(({ type }) => type === 'ImageApplied')
    expect(applied).toMatchObject({ endOffset, hash })
  })
})
