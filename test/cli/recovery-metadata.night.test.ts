/** The rows of docs/running/recovery.md about metadata and settings. `full-disk.slow.test.ts` has that of a full disk. */

import { renameSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { callApi } from '../../src/client/api-call.ts'
import { Client } from '../../src/client/client.ts'
import { apis } from '../../src/protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../src/protocol/constants.ts'
import { recordsAnywhere, storedRecords } from '../../tools/soak/damage/batches.ts'
import { asWritten, CLUSTER_ID, FIRST_SEGMENT, type Node, nodesInTests, SLOWLY, valuesIn } from './recovery-steps.ts'

const { startSingle, startNodes, run } = nodesInTests()
const METADATA = '__cluster_metadata-0'
const ALL = valuesIn(0, 5)
const COPIED = /this controller has copied the metadata/

async function startThree() {
  const nodes = await startNodes('broker,controller', 'broker,controller', 'broker,controller')
  await nodes[0].succeed(['topics', 'create', 'orders', '--partitions', '1', '--replicas', '3'])
  await nodes[0].write(ALL)
  return nodes
}

/** It needs a majority of the controllers. */
async function expectChange(node: Node): Promise<void> {
  await expect
    .poll(() => node.run(['topics', 'alter', 'orders', '--set', 'retention.ms=-1']), SLOWLY)
    .toMatchObject({ code: 0 })
  await expect.poll(() => node.read(), SLOWLY).toEqual(ALL)
}

/** Damages the batch that creates a topic. */
function damageCreation(node: Node, topic: string): void {
  const records = [...storedRecords(join(node.directory, METADATA)).values()]
  node.damage(METADATA, records.find(({ value }) => value?.includes(topic))!.offset)
}

test('a controller with an empty directory copies the metadata, and votes again', async () => {
  const [one, , three] = await startThree()
  await three.process.stop()
  three.remove()
  await three.start().logs(COPIED)
  await three.ready()
  await one.process.stop()
  await expectChange(three)
})

test('if two of three controllers have lost their disks, formatting one brings the metadata back', async () => {
  const [one, two, three] = await startThree()
  await Promise.all([two, three].map((node) => node.process.kill()))
  await one.process.kill()
  for (const node of [two, three]) node.remove()
  one.start()
  expect(await run('format', '--dir', two.directory, '--node-id', '2', '-t', CLUSTER_ID)).toMatchObject({ code: 0 })
  await Promise.all([one.ready(), two.start().ready(), three.start().logs(COPIED)])
  await expect.poll(async () => (await two.run(['topics'])).stdout, SLOWLY).toMatch(/^orders +1 +3 +0$/m)
  // An empty replica may have been elected, because the intact one was killed.
  expect(recordsAnywhere(one.directory, 'orders').map(({ value }) => value)).toEqual(ALL)
})

test('a controller with damaged metadata does not start, until that is moved away', async () => {
  const [one, , three] = await startThree()
  await three.process.stop()
  damageCreation(three, 'orders')
  expect(await three.start().process.ended).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('"Damaged metadata"'),
  })
  renameSync(join(three.directory, METADATA), `${three.directory}-metadata`)
  await three.start().logs(COPIED)
  await three.ready()
  await one.process.stop()
  await expectChange(three)
})

test('the only controller starts again with its metadata truncated at the damage', async () => {
  const node = await startSingle()
  for (const topic of ['orders', 'later']) await node.succeed(['topics', 'create', topic, '--partitions', '1'])
  await node.write(ALL)
  await node.process.stop()
  damageCreation(node, 'later')
  const { code, stderr } = await node.start().process.ended
  expect(code).toBe(1)
  truncateSync(join(node.directory, METADATA, FIRST_SEGMENT), Number(/is corrupt at byte (\d+)/.exec(stderr)![1]))
  node.remove('recovery-point-offset-checkpoint')
  await node.start().ready()
  await node.logs(/later-0 belongs to no known partition/)
  await expectChange(node)
})

test.each([
  ['1', 'samsa drop-setting max.connections.per.ip --dir data'],
  ['', 'samsa drop-setting max.connections.per.ip --dir data --all-brokers'],
])('a setting of the broker %j that locks clients out is dropped', async (resourceName, command) => {
  const node = await startSingle('data', { 'max.connections.per.ip.overrides': '192.0.2.1:10' })
  await node.withClient(async (client) => {
    const configs = [{ name: 'max.connections.per.ip', value: '0', configOperation: CONFIG_OPERATION.set }]
    const body = { resources: [{ resourceType: CONFIG_RESOURCE.broker, resourceName, configs }], validateOnly: false }
    const services = Client.openServices(client)
    await new Promise((done) =>
      callApi(services, { api: apis.incrementalAlterConfigs, body, isFinal: () => true }, done),
    )
    services.connections.close()
  })
  expect(await node.run(['topics'])).toMatchObject({ code: 1 })
  await node.process.stop()
  expect(await run(...asWritten(command))).toMatchObject({ code: 0 })
  await node.start().ready()
  await node.logs(/dropped the dynamic settings/)
  await node.succeed(['topics'])
})
