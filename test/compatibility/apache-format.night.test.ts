/**
 * Formatted directories are Apache Kafka's: its tools read what this program formatted and its broker starts there, and
 * this program starts on what Apache's tool formatted, at the feature levels that both serve. Runs where
 * SAMSA_APACHE_KAFKA names a script that runs them: `SCRIPT broker DIR --port P --keep`, `SCRIPT storage|dump-log ARGUMENTS`.
 */

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { formatDirectory } from '../../src/broker/format.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, world, start, afterwards } = inTests()

const CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qg'

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('Apache’s tools read a directory that samsa formatted, and accept it as formatted', async () => {
      const data = folder()
      await formatted(data)
      const config = properties(data)
      const info = await output(apacheKafka!, ['storage', 'info', '-c', config])
      expect(info).toMatch(
        new RegExp(`Found metadata: \\{cluster\\.id=${CLUSTER}, directory\\.id=[\\w-]{22}, node\\.id=1`),
      )
      expect(info).not.toMatch(/problem/)
      const dumped = await output(apacheKafka!, [
        ...['dump-log', '--cluster-metadata-decoder', '--files', join(data, 'bootstrap.checkpoint')],
      ])
      expect(dumped).toContain('"name":"metadata.version","featureLevel":29')
      expect(dumped).not.toMatch(/isvalid: false|exception|error/i)
      const again = ['storage', 'format', '-t', CLUSTER, '-c', config]
      await expect(output(apacheKafka!, again)).rejects.toThrow(/already formatted/)
      expect(await output(apacheKafka!, [...again, '--ignore-formatted'])).toContain('already formatted')
    })

    it('Apache’s broker starts a cluster on a directory that samsa formatted', async () => {
      const home = folder()
      const data = dataIn(home)
      mkdirSync(data, { recursive: true })
      await formatted(data)
      const broker = await startApache(home, afterwards)
      const features = await broker.tool('features', 'describe')
      expect(features).toMatch(/metadata\.version\s.*FinalizedVersionLevel: 4\.2-IV1/)
      expect(features).toMatch(/eligible\.leader\.replicas\.version\s.*FinalizedVersionLevel: 1/)
      expect(features).toMatch(/group\.version\s.*FinalizedVersionLevel: 1/)
      await broker.end('SIGTERM')
    })

    it('samsa starts a cluster on a directory that Apache’s tool formatted, at its feature levels', async () => {
      const data = folder()
      await output(apacheKafka!, ['storage', 'format', '-t', CLUSTER, '-c', properties(data)])
      const running = await start(data)
      expect(running.broker.clusterId).toBe(CLUSTER)
      await running.stop()
      const log = join(data, '__cluster_metadata-0/00000000000000000000.log')
      const dumped = await output(apacheKafka!, ['dump-log', '--cluster-metadata-decoder', '--files', log])
      for (const level of ['metadata.version","featureLevel":33', 'transaction.version","featureLevel":2']) {
        expect(dumped).toContain(`"name":"${level}`)
      }
    })

    it('samsa starts a cluster on a directory that was formatted for dynamic voters and never used', async () => {
      const data = folder()
      const config = properties(data, 'controller.quorum.bootstrap.servers=127.0.0.1:19093')
      await output(apacheKafka!, ['storage', 'format', '--standalone', '-t', CLUSTER, '-c', config])
      const running = await start(data)
      expect(running.broker.clusterId).toBe(CLUSTER)
      await running.stop()
    })
  },
)

async function formatted(data: string): Promise<void> {
  const life = world(data)
  await formatDirectory(life, { nodeId: 1, clusterId: CLUSTER })
  life.close()
}

/** The file that tells Apache's tool of a node, and where its data lies; with a fixed set of voters where nothing else is said. */
function properties(data: string, quorum = 'controller.quorum.voters=1@127.0.0.1:19093'): string {
  const file = join(folder(), 'server.properties')
  const lines = [
    ...['process.roles=broker,controller', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${data}`],
    ...['listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093'],
    quorum,
  ]
  writeFileSync(file, `${lines.join('\n')}\n`)
  return file
}
