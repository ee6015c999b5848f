/** A broker whose process may open few files: connections and partitions must share them. */

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { withoutPosixShell } from '../support/platform.ts'
import { freePort } from '../support/processes/free-port.ts'

const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))
const PARTITIONS = 150
const CONNECTIONS = 300

test('256 open files are enough for 150 partitions and any number of incoming connections', async ({ skip }) => {
  skip(...withoutPosixShell)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-few-'))
  const port = await freePort()
  const command = `ulimit -n 256; exec "${process.execPath}" "${bin}" up --port ${port} --dir "${folder}"`
  const broker = spawn('bash', ['-c', command], { stdio: ['ignore', 'pipe', 'pipe'] })
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'few' })
  const crowd: Socket[] = []
  try {
    await once(broker.stdout, 'data')
    expect(await client.createTopics([{ name: 'many', numPartitions: PARTITIONS }])).toMatchObject([
      { kind: 'created' },
    ])
    const producer = client.producer()
    const send = (partition: number) => producer.send({ topic: 'many', partition, value: new Uint8Array(100) })
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
    const before = await Promise.all(partitions.map(send))
    for (let count = 0; count < CONNECTIONS; count++) {
      crowd.push(connect(port, '127.0.0.1').on('error', () => undefined))
    }
    await Promise.race(crowd.map((socket) => new Promise((resolve) => socket.once('close', resolve))))
    const after = await Promise.all(partitions.map(send))
    expect([...before, ...after].filter(({ kind }) => kind === 'failed')).toEqual([])
    expect(broker.exitCode).toBeNull()
  } finally {
    for (const socket of crowd) socket.destroy()
    client.close()
    world.close()
    broker.kill('SIGKILL')
    await once(broker, 'exit')
    rmSync(folder, { recursive: true, force: true })
  }
})

test('the limit comes from a shell on macOS', ({ skip }) => {
  skip(...withoutPosixShell)
  const source = `
    Object.defineProperty(process, 'platform', { value: 'darwin' })
    import('${new URL('../../dist/real/process-limits.js', import.meta.url)}').then((limits) => console.log(String(limits.openFilesMax())))`
  const args = ['-c', 'ulimit -n 200; exec "$0" -e "$1"', process.execPath, source]
  expect(execFileSync('sh', args, { encoding: 'utf8' })).toBe('200\n')
})
