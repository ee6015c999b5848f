import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { descendantsOf } from '../../../../src/real/processes/descendants.ts'
import { ownerOfPort, statOf } from '../../../../src/real/processes/proc-files.ts'
import { withoutPosixShell } from '../../../support/platform.ts'

test('a grandchild is a descendant, with its process group', async ({ skip }) => {
  skip(...withoutPosixShell)
  const shell = spawn('/bin/sh', ['-c', 'sleep 60 & echo $!; wait'], { detached: true })
  onTestFinished(() => void process.kill(-shell.pid!, 'SIGKILL'))
  const [line] = await once(shell.stdout, 'data')
  expect(descendantsOf(process.pid).get(Number(line))).toBe(shell.pid)
})

test.runIf(process.platform === 'linux')(
  '/proc has the usage of a process, and the ports on which it listens',
  async () => {
    const server = createServer().listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    expect(ownerOfPort([process.ppid, process.pid], (server.address() as AddressInfo).port, 'listening')).toBe(
      process.pid,
    )
    const { parent, cpuMs, residentBytes } = statOf(process.pid)!
    expect(parent).toBe(process.ppid)
    expect(cpuMs).toBeLessThanOrEqual((process.cpuUsage().user + process.cpuUsage().system) / 1000 + 20)
    expect(Math.min(cpuMs, residentBytes)).toBeGreaterThan(0)
  },
)
