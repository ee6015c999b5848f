/** Apache Kafka 4.4: its directories, clients and tools, and its responses to the versions that 4.2 lacks. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../src/broker/config/authorizer-settings.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../src/protocol/headers.ts'
import type { Encodable, Message } from '../../src/protocol/schema.ts'
import { METADATA_TOPIC_ID } from '../../src/protocol/uuid.ts'
import { apacheKafka, NEWEST_KAFKA, output } from '../support/processes/commands.ts'
import { TwinConnection } from '../support/protocol/connection.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, start, afterwards } = inTests()
const program = fileURLToPath(new URL('programs/Newest.java', import.meta.url))
const CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qg'
const settings = {
  'authorizer.class.name': STANDARD_AUTHORIZER,
  'allow.everyone.if.no.acl.found': 'true',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'broker.heartbeat.interval.ms': '300',
}

beforeEach(() => void vi.stubEnv('KAFKA_VERSION', NEWEST_KAFKA.KAFKA_VERSION))
afterEach(() => void vi.unstubAllEnvs())

/** What the broker had stored, and how it then behaved. */
async function use(port: number, offset: number) {
  const printed = await output(apacheKafka!, ['run', program, `127.0.0.1:${port}`, String(offset)], {
    timeoutMs: 120_000,
  })
  const lines = printed.trim().split('\n')
  return { found: lines.slice(0, 4).join(', '), behaviour: [...lines.slice(4), ...(await rawResponses(port))] }
}

async function rawResponses(port: number): Promise<readonly unknown[]> {
  const connection = new TwinConnection(port)
  const ask = async <Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
  ) => {
    const reply = await connection.ask(encodeRequest(api, api.versions.max, 1, 'test', body))
    return decodeResponse(api, api.versions.max, reply as Uint8Array).body
  }
  const responses: unknown[] = [await ask(apis.deleteGroups, { groupsNames: ['none'] })]
  const software = { clientSoftwareName: 'a', clientSoftwareVersion: '1' }
  for (const clusterId of [CLUSTER, 'other', null])
    for (const nodeId of [1, 2, -1])
      responses.push((await ask(apis.apiVersions, { ...software, clusterId, nodeId })).errorCode)
  const transactionalId = 't'
  const { producerId, producerEpoch } = await ask(apis.initProducerId, {
    transactionalId,
    transactionTimeoutMs: 60_000,
  })
  const producer = { transactionalId, producerId, producerEpoch }
  const [orders] = (await ask(apis.metadata, { topics: [{ name: 'orders' }] })).topics
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
  for (const topicId of [METADATA_TOPIC_ID, orders!.topicId]) {
    const member = { groupId: 'none', memberId: 'm', generationIdOrMemberEpoch: 1 }
    responses.push(await ask(apis.txnOffsetCommit, { ...producer, ...member, topics: [{ topicId, partitions }] }))
  }
  connection.close()
  return responses
}

describe.skipIf(apacheKafka === undefined)('with Apache Kafka 4.4 (set SAMSA_APACHE_KAFKA)', () => {
  it('a directory moves to samsa and back through a snapshot and a compaction, and both behave alike', async () => {
    const home = folder()
    const apache = await startApache(home, afterwards, settings)
    const { behaviour } = await use(apache.port, 1)
    expect(behaviour).toContain('127.0.0.0/32 ok: TopicAuthorizationException')
    await apache.end('SIGTERM')

    const samsa = await start(dataIn(home), {
      ...settings,
      'metadata.log.max.record.bytes.between.snapshots': '1',
      'log.roll.ms': '1',
      'log.cleaner.backoff.ms': '100',
    })
    expect(await use(samsa.broker.address.port, 3)).toEqual({
      found: 'found offset [1], found ACLs 5, found cordon *, found streams groups 0',
      behaviour,
    })
    const cleaned = () => readFileSync(join(dataIn(home), 'cleaner-offset-checkpoint'), 'utf8')
    await expect.poll(cleaned, { timeout: 60_000 }).toMatch(/__consumer_offsets 0 [1-9]/)
    await samsa.stop()
    expect(readdirSync(join(dataIn(home), '__cluster_metadata-0')).join()).toMatch(/[1-9]\d*-\d+\.checkpoint/)

    const again = await startApache(home, afterwards, settings)
    expect(await use(again.port, 5)).toEqual({
      found: 'found offset [3], found ACLs 5, found cordon *, found streams groups 1',
      behaviour,
    })
    await again.end('SIGTERM')
  })

  it('samsa starts at the level that Apache’s tool formatted, and its features tool upgrades it', async () => {
    const [data, config] = [folder(), join(folder(), 'server.properties')]
    const node = ['process.roles=controller', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${data}`]
    writeFileSync(
      config,
      [...node, 'listeners=CONTROLLER://127.0.0.1:19093', 'controller.quorum.voters=1@127.0.0.1:19093'].join('\n'),
    )
    await output(apacheKafka!, ['storage', 'format', '-t', CLUSTER, '-c', config, '--release-version', '4.3'])
    const { broker, address, stop } = await start(data)
    expect(broker.image.features().get('metadata.version')).toBe(30)
    await output(apacheKafka!, [
      'features',
      '--bootstrap-server',
      address,
      'upgrade',
      '--feature',
      'metadata.version=33',
    ])
    expect(broker.image.features().get('metadata.version')).toBe(33)
    await stop()
  })
})
