/** A broker of Apache Kafka that joins a cluster whose controllers are ours; it ends with the test that started it. */

import { type ChildProcess, spawn } from 'node:child_process'
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'
import { inTests } from './real-broker.ts'
import { CLUSTER_ID } from './samsa-nodes.ts'

export interface ApacheBroker {
  readonly process: ChildProcess
  readonly port: number
  /** Everything it has said so far. */
  said(): string
}

/** A way to start such brokers in the tests of a file: with an id that no other node has, and the quorum's voters. */
export function apacheBrokersInTests() {
  const { folder, afterwards } = inTests()
  return async (id: number, voters: string, settings: Readonly<Record<string, string>> = {}): Promise<ApacheBroker> => {
    const port = await freePort()
    const other = await freePort()
    const properties = writeProperties(folder(), id, { port, other }, voters)
    for (const [name, value] of Object.entries(settings)) appendFileSync(properties, `${name}=${value}\n`)
    await output(apacheKafka!, ['storage', 'format', '-c', properties, '-t', CLUSTER_ID])
    const env = { ...process.env, KAFKA_LOG: 'INFO' }
    const broker = spawn(apacheKafka!, ['run', 'kafka.Kafka', properties], { env, stdio: 'pipe' })
    afterwards(() => broker.kill('SIGKILL'))
    let said = ''
    for (const stream of [broker.stdout, broker.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        said += chunk.toString()
      })
    }
    return { process: broker, port, said: () => said }
  }
}

/** Its other listener comes first: clients must not be given that one. */
function writeProperties(
  home: string,
  id: number,
  { port, other }: { readonly port: number; readonly other: number },
  voters: string,
): string {
  const path = join(home, 'broker.properties')
  const lines = [
    ...['process.roles=broker', `node.id=${id}`, `controller.quorum.voters=${voters}`],
    `listeners=OTHER://127.0.0.1:${other},PLAINTEXT://127.0.0.1:${port}`,
    ...['controller.listener.names=CONTROLLER', `log.dirs=${join(home, 'data')}`],
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT',
  ]
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}

/** Waits for what kcat lists at an address to be as it should. @throws with what the broker said, after a minute. */
export async function whenListed(
  address: string,
  isSo: (listed: string) => boolean,
  said: () => string,
): Promise<void> {
  const until = Date.now() + 60_000
  let listed = ''
  while (Date.now() < until) {
    listed = await output('kcat', ['-b', address, '-L'])
    if (isSo(listed)) return
    await pause(200)
  }
  throw new Error(`never so listed:\n${listed}\n${said()}`)
}
