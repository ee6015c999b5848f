/**
 * The process of a job, inside its namespace. It starts the JVM, which takes over standard input and output, and serves the calls of
 * `adapter/Host.java`: a line of JSON in each direction.
 */

import { spawn } from 'node:child_process'
import { generateKeyPair } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { correctRules, type Rules } from '../../../src/broker/rules.ts'
import type { JobOptions } from '../job.ts'
import { requireOnlyLoopback } from '../namespace.ts'
import { QUICK_JAVA } from '../prepare.ts'
import { type Call, Nodes } from './nodes.ts'

requireOnlyLoopback()
const folder = process.argv[2]!
const { classPath, target, mutant } = JSON.parse(process.argv[3]!) as JobOptions
const nodes = new Nodes(await rulesOf(mutant))
process.on('uncaughtException', (error) => nodes.crashed(error))

const server = createServer({ noDelay: true }, serve).listen(0, '127.0.0.1')
await once(server, 'listening')

// Java asks no name server, and finds this machine at an address that the namespace has.
writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost ${hostname()}\n`)
// Some tests listen for warnings. Nothing else reads Java's log lines.
writeFileSync(join(folder, 'log4j2.properties'), 'rootLogger.level=WARN\n')
const properties = [
  `-Dlog4j2.configurationFile=${join(folder, 'log4j2.properties')}`,
  `-Djdk.net.hosts.file=${join(folder, 'hosts')}`,
  `-Djava.io.tmpdir=${folder}`,
  `-Dsamsa.port=${(server.address() as AddressInfo).port}`,
  `-Dsamsa.target=${target}`,
  // With the default of 10 000 rounds, opening key stores is most of the work of a test with TLS.
  ...['keyPbe', 'certPbe', 'mac'].map((use) => `-Dkeystore.pkcs12.${use}IterationCount=16`),
]
const memory = ['-Xms512m', '-Xmx3g', '-XX:MetaspaceSize=256m', '-XX:ReservedCodeCacheSize=128m']
const args = [...QUICK_JAVA, ...memory, '-XX:+DisplayVMOutputToStderr', ...properties, '-cp', classPath, 'samsa.Runner']
spawn('java', args, { cwd: folder, stdio: 'inherit' }).on('close', (code) => process.exit(code ?? 1))

function serve(socket: Socket): void {
  const lines = createInterface({ input: socket }).on('error', () => socket.destroy())
  lines.on('line', async (line) => {
    const reply = await answer(JSON.parse(line) as Call).then(
      (value) => ({ value: value ?? null }),
      (error: Error) => ({ error: error.message }),
    )
    if (socket.writable) socket.write(`${JSON.stringify(reply)}\n`)
  })
}

async function answer(call: Call): Promise<unknown> {
  if (call.name !== 'generateKeyPair') return nodes.answer(call)
  const { publicKey, privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 })
  const keys = [publicKey.export({ type: 'spki', format: 'der' }), privateKey.export({ type: 'pkcs8', format: 'der' })]
  return keys.map((key) => key.toString('base64'))
}

async function rulesOf(name: string | undefined): Promise<Rules> {
  if (name === undefined) return correctRules
  const { rulesWith } = await import('../../../src/sim/mutants/mutant.ts')
  const { mutantNamed } = await import('../../../src/sim/mutants/table.ts')
  return rulesWith(mutantNamed(name)!)
}
