import { spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { written } from '../../support/applications/one-process.ts'
import { root } from '../../support/processes/packed.ts'
import { campaign, withoutPostgres } from '../../support/processes/postgres.ts'
import { processOf, processTree } from '../../support/processes/process-tree.ts'
import { CLIENT } from './with-postgres.ts'

/** One session waits for a lock, and the thread then blocks. */
const STUCK = `${CLIENT} export default { databases: { db: { kind: 'postgres' } }, always: { holds: () => true },
  processes: { app: { async main() {
    for (const ask of [await connect(), await connect()]) ask('SELECT pg_advisory_lock(1)')
    await sleep(1000)
    await (await connect())('SELECT samsa_real_pg_sleep(60)')
  } } } }`

test('without a server, the error says how to install one', async () => {
  const file = written({ 'app.sim.mjs': STUCK })
  const { code, output } = await campaign(file, [], { SAMSA_POSTGRES_BIN: dirname(file) })
  expect(output).toMatch(/needs PostgreSQL.*(apt|brew|winget) install/)
  expect(code).toBe(64)
})

test.for([
  ['SIGINT', 'its group'],
  ['SIGKILL', 'its group'],
  ['SIGKILL', 'its children too'],
] as const)('after %s to %s, no process and no file is left', async ([signal, whom], { skip }) => {
  skip(...withoutPostgres)
  skip(process.platform !== 'linux', 'it reads /proc')
  const file = written({ 'app.sim.mjs': STUCK })
  const samsa = spawn(process.execPath, [join(root, 'bin/samsa.js'), 'chaos', '--jobs=1', `--app=${file}`], {
    cwd: dirname(file),
    detached: true,
    stdio: 'ignore',
  })
  onTestFinished(() => void samsa.kill('SIGKILL'))
  const patience = { timeout: 100_000, interval: 300 }
  await vi.waitUntil(() => processTree(samsa.pid!).some(({ state }) => state === 'T'), patience)
  const tree = processTree(samsa.pid!)
  const folder = tree
    .map(({ pid }) => /\/[^\0]*samsa-databases-\w+/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[0])
    .find(Boolean)!
  expect(existsSync(folder)).toBe(true)
  if (whom !== 'its group') for (const { pid, parent } of tree) if (parent === samsa.pid) process.kill(pid, signal)
  process.kill(-samsa.pid!, signal)
  await expect.poll(() => tree.filter(({ pid }) => (processOf(pid)?.state ?? 'Z') !== 'Z'), patience).toEqual([])
  expect(existsSync(folder)).toBe(false)
})
