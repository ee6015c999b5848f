/**
 * Kills three brokers in turn under three Java share consumers.
 *
 * Fails if a record is lost, or is delivered again after its accept was acknowledged. A killed broker stays down until the
 * others serve every partition. Needs SAMSA_APACHE_KAFKA and a JDK. A kill takes about 20 seconds.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { isWhole } from '../../src/cli/local-cluster/cluster-picture.ts'
import { ClusterWatch } from '../../src/cli/local-cluster/cluster-watch.ts'
import { LocalCluster } from '../../src/cli/local-cluster/local-cluster.ts'
import { count, endWhenInterrupted, print, program, requireApache } from '../runner/program.ts'
import { ChildProgram } from './exactly-once/child-program.ts'
import { compileJava, SMALL_JVM } from './exactly-once/java-programs.ts'
import { clientWithTopics } from './exactly-once/test-client.ts'

const PARTITIONS = 6
const TIMEOUT_MS = 120_000

const { kills } = program('share-kills', 'Kills three brokers in turn under three Java share consumers.')
  .option('--kills <n>', 'number of kills', count, 12)
  .parse()
  .opts<{ readonly kills: number }>()

requireApache()
endWhenInterrupted()
const folder = mkdtempSync(join(tmpdir(), 'samsa-share-kills-'))
const java = await compileJava(folder, ['ShareWorkers'])
const set = {
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '6',
  'leader.imbalance.check.interval.seconds': '5',
}
const cluster = await LocalCluster.prepare({
  brokers: 3,
  dir: join(folder, 'data'),
  host: '127.0.0.1',
  port: 0,
  set,
  onChange: () => undefined,
  onLine: () => undefined,
})
process.on('exit', () => {
  void cluster.kill()
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
})
const unstarted = await cluster.start()
if (unstarted !== undefined) throw new Error(`broker ${unstarted.id} did not start: ${unstarted.failure}`)
await clientWithTopics(cluster.bootstrap, { jobs: PARTITIONS })
const watch = new ClusterWatch(cluster.brokers)

/** The last report of ShareWorkers.java. `confirmed` has the acknowledged accepts of each partition. */
let counts = {
  isProducing: true,
  produced: 0,
  unprocessed: 0,
  confirmed: Array<number>(PARTITIONS).fill(0),
  failed: 0,
  repeated: 0,
  concurrent: 0,
}
const workers = new ChildProgram('the consumers', java(...SMALL_JVM, 'ShareWorkers', cluster.bootstrap)).start()
workers.onLine = (line) => {
  if (line.startsWith('{')) counts = JSON.parse(line)
}

await progress()
for (let kill = 0; kill < kills; kill++) {
  const broker = cluster.brokers[kill % 3]!
  await broker.process.kill()
  await progress()
  await broker.process.start()
  await until('every replica is in sync', async () => {
    const { partitions } = await watch.look()
    return partitions.length > 0 && partitions.every(isWhole)
  })
  await progress()
  print(`${kill + 1}: killed broker ${broker.id}; ${counts.produced} records so far`)
}
workers.write('stop')
await until('every record is processed', () => !counts.isProducing && counts.unprocessed === 0)
print(`${counts.produced} records, none lost; ${counts.failed} accepts failed`)
print(`${counts.repeated} delivered again after an acknowledged accept, ${counts.concurrent} at the same time as one`)
await cluster.kill()
process.exit(counts.repeated === 0 ? 0 : 1)

/** Waits until every partition has 100 more acknowledged accepts. */
function progress(): Promise<void> {
  const before = counts.confirmed
  return until('every partition is consumed', () => counts.confirmed.every((now, index) => now >= before[index]! + 100))
}

async function until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
  for (const deadline = performance.now() + TIMEOUT_MS; !(await isSo()); await pause(200)) {
    if (performance.now() > deadline) throw new Error(`timed out waiting until ${what}: ${JSON.stringify(counts)}`)
  }
}
