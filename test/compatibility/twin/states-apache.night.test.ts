import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { apis } from '../../../src/protocol/apis.ts'
import { createRealWorld, MemoryStorage } from '../../../src/real/world.ts'
import { startApache } from '../../../tools/twin/apache.ts'
import { groupTable } from '../../../tools/twin/states/group-table.ts'
import { HELD_SETTINGS, HeldCluster, LONG_MS } from '../../../tools/twin/states/held-cluster.ts'
import { paragraphOf, recordingPath } from '../../../tools/twin/states/recording.ts'
import { Requester } from '../../../tools/twin/states/requester.ts'
import { cellsOf, resultsIn, type Table } from '../../../tools/twin/states/table.ts'
import { transactionTable } from '../../../tools/twin/states/transaction-table.ts'
import { apacheKafka } from '../../support/processes/commands.ts'

const host = '127.0.0.1'

async function startCluster(): Promise<HeldCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-twin-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const { port, stop } = await startApache(apacheKafka!, folder, () => ({
    ...HELD_SETTINGS,
    'controlled.shutdown.enable': 'false',
    'group.coordinator.append.linger.ms': '0',
    'metadata.max.idle.interval.ms': '500',
    'socket.listen.backlog.size': '1000',
  }))
  onTestFinished(stop)
  const world = createRealWorld({ directory: new MemoryStorage(1), onHalt: (reason) => expect.fail(reason.message) })
  onTestFinished(() => world.close())
  // Kafka lets this client id write to internal topics.
  const admin = new Requester(world, { host, port }, '__admin_client')
  const append = (name: string, records: Uint8Array) => {
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    return admin.until(() => admin.ask(apis.produce, 9, { acks: -1, timeoutMs: LONG_MS, topicData }))
  }
  const cluster = new HeldCluster({ world, broker: { host, port }, controller: { host, port: port + 1000 }, append })
  onTestFinished(() => cluster.stop())
  await cluster.start()
  return cluster
}

async function compareWithRecording<Client>(table: Table<Client>): Promise<void> {
  const cluster = await startCluster()
  const paragraphs = [`Senders: ${Object.keys(table.senders).join(', ')}\n`]
  for (const state of Object.keys(table.states)) {
    paragraphs.push(paragraphOf(state, await resultsIn(cluster, table, state, cellsOf(table))))
  }
  await expect(paragraphs.join('\n')).toMatchFileSnapshot(recordingPath(table.name))
}

describe.skipIf(apacheKafka === undefined)('Apache Kafka (SAMSA_APACHE_KAFKA)', { timeout: 2 * LONG_MS }, () => {
  it('responds as recorded in every state of a transactional id', () => compareWithRecording(transactionTable))
  it('responds as recorded in every state of a group', () => compareWithRecording(groupTable))
})
