import { execSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { descendantGroupsCommand, descendantsOf } from '../../../../src/real/processes/descendants.ts'
import { ownerOfPort, statOf } from '../../../../src/real/processes/proc-files.ts'
import { withoutLinux, withoutPosixShell } from '../../../support/platform.ts'

test('a grandchild is a descendant, with its process group', async ({ skip }) => {
  skip(...withoutPosixShell)
  const shell = spawn('/bin/sh', ['-c', 'sleep 60 & echo $!; wait'], { detached: true })
  onTestFinished(() => void process.kill(-shell.pid!, 'SIGKILL'))
  const [line] = await once(shell.stdout, 'data')
  expect(descendantsOf(process.pid).get(Number(line))).toBe(shell.pid)
})

test('a shell finds the groups that descendants have opened, and no others', async ({ skip }) => {
  skip(...withoutPosixShell)
  const source = "console.log(String(child_process.spawn('sleep', ['60'], { detached: true }).pid))"
  const wrapper = spawn(process.execPath, ['-e', source], { detached: true })
  const [line] = await once(wrapper.stdout, 'data')
  const groups = [wrapper.pid!, Number(line)]
  onTestFinished(() => {
    for (const group of groups) process.kill(-group, 'SIGKILL')
  })
  const printed = execSync(descendantGroupsCommand(wrapper.pid!), { encoding: 'utf8', stdio: 'pipe' })
  expect(new Set(printed.trim().split('\n').map(Number))).toEqual(new Set(groups))
})

test('/proc has the usage of a process, and the ports on which it listens', async ({ skip }) => {
  skip(...withoutLinux)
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
})
