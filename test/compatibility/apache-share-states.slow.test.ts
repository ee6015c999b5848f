/** Share groups whose coordinators move between a node of samsa and a broker of Apache Kafka 4.4. */

import { expect, it } from 'vitest'
import { Broker } from '../../src/broker/broker.ts'
import { requestsOf, textOf } from '../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../src/protocol/apis.ts'
import { OFFSETS_TOPIC, SHARE_STATE_TOPIC } from '../../src/protocol/constants.ts'
import { Scene, timeoutMs } from '../../tools/twin/shares/scene.ts'
import { errorOf, Requester } from '../../tools/twin/states/requester.ts'
import { apacheKafka } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'
import { apacheBrokersInTests } from './apache-member.ts'
import { inTests } from './real-broker.ts'
import { CLUSTER_ID } from './samsa-nodes.ts'

const { folder, world } = inTests()
const startApache = apacheBrokersInTests()
const host = '127.0.0.1'
const SAMSA = 1
const APACHE = 2
const settings = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' }

/** The topics `work` and `gone`, and both coordinators, start on samsa. */
async function startBoth() {
  const voters = `${SAMSA}@${host}:${await freePort()}`
  const { address, image } = await Broker.start(world(folder()), {
    listen: { host, port: 0 },
    clusterId: CLUSTER_ID,
    settings: { ...settings, 'controller.quorum.voters': voters, 'broker.session.timeout.ms': '600000' },
  })
  const client = world(folder())
  const sceneAt = (port: number, name: string) => new Scene(new Requester(client, { host, port }), name)
  const ours = sceneAt(address.port, 'work')
  const gone = sceneAt(address.port, 'gone')
  for (const scene of [ours, gone]) await scene.prepare()
  const apache = await startApache(APACHE, voters, settings)
  const theirs = sceneAt(apache.port, 'work')
  // It is unfenced before its port is open.
  await expect.poll(apache.said, { timeout: 600_000 }).toContain('Kafka Server started')
  await expect.poll(() => image.broker(APACHE)?.fenced, { timeout: 600_000 }).toBe(false)
  const move = async (name: string, to: number): Promise<void> => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [to] }] }]
    await ours.ensure(apis.alterPartitionReassignments, { timeoutMs, topics })
    const scene = to === SAMSA ? ours : theirs
    if (name === OFFSETS_TOPIC) await scene.ensure(apis.offsetFetch, { groups: [{ groupId: 'none', topics: null }] })
    else await scene.ensure(apis.readShareGroupStateSummary, ours.about({ leaderEpoch: 0 }))
  }
  return { ours, theirs, gone, move }
}

it.skipIf(apacheKafka === undefined)(
  'Apache Kafka creates, resets and deletes share groups after samsa, whoever stores their states (SAMSA_APACHE_KAFKA)',
  async () => {
    const { ours, theirs, gone, move } = await startBoth()
    const deleteGroup = async (at: Scene, name: string) =>
      errorOf(await at.ask(apis.deleteGroups, { groupsNames: [name] }))
    await ours.produce(2, 2, 2)
    await gone.startAt(0)
    await ours.ensure(apis.deleteTopics, { topics: [{ name: 'gone' }], timeoutMs })
    for (const store of [SAMSA, APACHE]) {
      await move(SHARE_STATE_TOPIC, store)
      await move(OFFSETS_TOPIC, SAMSA)
      // Each reset raises the epoch.
      for (const offset of [1, 2, 3]) await ours.startAt(offset)
      expect(await deleteGroup(ours, 'work')).toBe('NONE')
      await move(OFFSETS_TOPIC, APACHE)
      for (const offset of [4, 0]) {
        await theirs.startAt(offset)
        const next = requestsOf(`member-${store}-${offset}`, ours.topicId)
        expect(textOf(await ours.ask(apis.shareFetch, next([], { maxWaitMs: 60_000 })))).toBe(`${offset}-5#1`)
        expect(errorOf(await ours.ask(apis.shareAcknowledge, next([[offset, 5, 'accept']])))).toBe('NONE')
      }
      expect(await deleteGroup(theirs, 'work')).toBe('NONE')
    }
    expect(await deleteGroup(theirs, 'gone')).toBe('NONE')
  },
)
