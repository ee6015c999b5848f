/**
 * Makes Apache Kafka's programs start in a third of the time, before the tests that run them. Java gets its quick compiler
 * only, since none of them runs long enough for the thorough one, and an archive of the classes that they load. The archive
 * is made once and kept in `node_modules/.cache`; without one the programs run all the same.
 */

import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'

const program = fileURLToPath(new URL('programs/Rehearsal.java', import.meta.url))
const cache = fileURLToPath(new URL('../../node_modules/.cache/apache-kafka', import.meta.url))
const archive = join(cache, 'classes.jsa')

/** Keeps Java's messages about the archive out of the programs' output. */
const QUICK = '-XX:TieredStopAtLevel=1 -Xlog:disable -Xlog:all=error:stderr'
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg'

/** Vitest calls it once, before the tests of `vitest.thorough.config.ts`. */
export async function setup(): Promise<void> {
  if (apacheKafka === undefined) return
  if (!(await isUsable())) {
    try {
      await makeArchive()
    } catch (error) {
      process.stderr.write(
        `Apache Kafka's programs will start slowly, because their classes could not be archived: ${error}\n`,
      )
    }
  }
  // Java reads this variable after its command line, so it overrides the script's options.
  process.env['_JAVA_OPTIONS'] = `${QUICK} -XX:SharedArchiveFile=${archive}`
}

/** Whether there is an archive, of this Java and of these jars. */
async function isUsable(): Promise<boolean> {
  const env = { _JAVA_OPTIONS: `${QUICK} -Xshare:on -XX:SharedArchiveFile=${archive}` }
  return output(apacheKafka!, ['topics', '--version'], { env }).then(
    () => true,
    () => false,
  )
}

async function makeArchive(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'samsa-rehearsal-'))
  try {
    mkdirSync(cache, { recursive: true })
    const made = `${archive}.${process.pid}`
    const port = await freePort()
    const controllerPort = await freePort()
    const properties = writeProperties(home, port, controllerPort)
    const env = { _JAVA_OPTIONS: `${QUICK} -XX:ArchiveClassesAtExit=${made}` }
    await output(apacheKafka!, ['run', program, properties, `127.0.0.1:${port}`, CLUSTER_ID], { env })
    renameSync(made, archive)
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}

function writeProperties(home: string, port: number, controllerPort: number): string {
  const path = join(home, 'broker.properties')
  const lines = [
    ...['process.roles=broker,controller', 'node.id=1', `controller.quorum.voters=1@127.0.0.1:${controllerPort}`],
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    ...['controller.listener.names=CONTROLLER', `log.dirs=${join(home, 'data')}`],
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    ...['offsets.topic.replication.factor=1', 'offsets.topic.num.partitions=1', 'group.initial.rebalance.delay.ms=0'],
  ]
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}
