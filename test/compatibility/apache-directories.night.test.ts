/** Directories that Apache Kafka formatted with its newest features, opened by samsa and by Apache Kafka in turns. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../src/broker/config/authorizer-settings.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'
import { shareRound } from './share-rounds.ts'

const { folder, world, start, afterwards } = inTests()
const program = fileURLToPath(new URL('programs/StoredFeatures.java', import.meta.url))
const CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qg'
const settings = {
  'authorizer.class.name': STANDARD_AUTHORIZER,
  'allow.everyone.if.no.acl.found': 'true',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'broker.heartbeat.interval.ms': '300',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.max.session.timeout.ms': '900000',
  'group.share.session.timeout.ms': '900000',
}
const withDynamicVoters = (port: number) => ({
  ...settings,
  'controller.quorum.voters': '',
  'controller.quorum.bootstrap.servers': `127.0.0.1:${port + 1000}`,
})

async function format(data: string, quorum: string, ...options: readonly string[]): Promise<void> {
  const config = join(folder(), 'server.properties')
  const node = ['process.roles=controller', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${data}`]
  writeFileSync(config, [...node, 'listeners=CONTROLLER://127.0.0.1:19093', `controller.quorum.${quorum}`].join('\n'))
  await output(apacheKafka!, ['storage', 'format', '-t', CLUSTER, '-c', config, ...options])
}

/** What the broker had stored, and how it then behaved. */
async function use(port: number, offset: number) {
  const printed = await output(apacheKafka!, ['run', program, `127.0.0.1:${port}`, String(offset)], {
    timeoutMs: 600_000,
  })
  const lines = printed.trim().split('\n')
  return { found: lines.slice(0, 4).join(', '), behaviour: lines.slice(4) }
}

describe.skipIf(apacheKafka === undefined)('with Apache Kafka (set SAMSA_APACHE_KAFKA)', () => {
  it('a directory with share state and dynamic voters moves to samsa and back through a snapshot and a compaction', async () => {
    const home = folder()
    const client = world(folder())
    await format(dataIn(home), 'bootstrap.servers=127.0.0.1:19093', '--standalone')
    const apache = await startApache(home, afterwards, withDynamicVoters)
    expect(await shareRound(client, apache.port, 0)).toBe('m0; lag 6; 50000 ms; 0-5#1')
    const { behaviour } = await use(apache.port, 1)
    expect(behaviour).toContain('127.0.0.0/32 ok: TopicAuthorizationException')
    await apache.end('SIGTERM')

    const samsa = await start(dataIn(home), {
      ...settings,
      'metadata.log.max.record.bytes.between.snapshots': '1',
      'share.coordinator.snapshot.update.records.per.snapshot': '2',
      'log.roll.ms': '1',
      'log.cleaner.backoff.ms': '100',
    })
    expect(await shareRound(client, samsa.broker.address.port, 1)).toBe('m0,m1; lag 4; 50000 ms; 0-0#2 3-5#2')
    expect(await use(samsa.broker.address.port, 3)).toEqual({
      found: 'found offset [1], found ACLs 5, found cordon *, found streams groups 0',
      behaviour,
    })
    const cleaned = () => readFileSync(join(dataIn(home), 'cleaner-offset-checkpoint'), 'utf8')
    await expect.poll(cleaned, { timeout: 60_000 }).toMatch(/__consumer_offsets 0 [1-9]/)
    await samsa.stop()
    expect(readdirSync(join(dataIn(home), '__cluster_metadata-0')).join()).toMatch(/[1-9]\d*-\d+\.checkpoint/)

    const again = await startApache(home, afterwards, withDynamicVoters)
    expect(await shareRound(client, again.port, 2)).toBe('m0,m1,m2; lag 2; 50000 ms; 3-3#3 5-5#3')
    expect(await again.tool('features', 'describe')).toMatch(/kraft\.version\s.*FinalizedVersionLevel: 1/)
    expect(await use(again.port, 5)).toEqual({
      found: 'found offset [3], found ACLs 5, found cordon *, found streams groups 1',
      behaviour,
    })
    await again.end('SIGTERM')
  })

  it('samsa starts at the level that Apache’s tool formatted, and its features tool upgrades it', async () => {
    const data = folder()
    await format(data, 'voters=1@127.0.0.1:19093', '--release-version', '4.3')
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
