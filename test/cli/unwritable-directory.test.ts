/** Directories that nobody may write to, or not this user: said as what they are, not as another process. */

import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { isWindows, withoutLinux } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()
const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))
const isRoot = process.getuid?.() === 0
const NOBODY = 65_534

test('a directory of another user', ({ skip }) => {
  skip(isWindows, 'Windows has no permission bits')
  mkdirSync(path('data'))
  chmodSync(path('data'), 0o555)
  chmodSync(path('.'), 0o755)
  const user = isRoot ? { uid: NOBODY, gid: NOBODY } : {}
  const args = [bin, 'up', '--port', '0', '--dir', path('data')]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', ...user })
  expect(stderr).toContain(`cannot use the directory ${path('data')}: this user may not write to it (`)
  expect(stderr).toContain("start the broker as the directory's owner or use another directory")
  expect(stderr).not.toContain('process')
  expect(status).toBe(1)
})

test('a file system that is mounted read-only', async (context) => {
  mkdirSync(path('data'))
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'ro', 'samsa-test', path('data')], { stdio: 'pipe' })
  } catch (error) {
    return context.skip(`no file system can be mounted here: ${(error as Error).message}`)
  }
  try {
    const { code, stderr } = await run('up', '--port', '0', '--dir', 'data')
    expect(stderr).toContain('cannot use the directory data: its file system is mounted read-only (')
    expect(stderr).not.toContain('process')
    expect(code).toBe(1)
  } finally {
    execFileSync('umount', [path('data')])
  }
})

// Only Linux has /proc.
test('a directory that cannot be created ends the command at once', async ({ skip }) => {
  skip(...withoutLinux)
  const id = 'MkU3OEVBNTcwNTJENDM2Qg'
  for (const command of [
    ['up', '--port', '0'],
    ['format', '-t', id],
  ]) {
    const { code, stderr } = await run(...command, '--dir', '/proc/samsa')
    expect(stderr).toMatch(
      /^samsa: cannot use the directory \/proc\/samsa: no directory can be created in \/proc \(.*\); choose another with --dir DIR\n$/,
    )
    expect(code).toBe(1)
  }
  const { code, stderr } = await run('up', '--brokers', '2', '--port', '0', '--dir', '/proc/samsa')
  expect(stderr).toMatch(
    /\/proc\/samsa cannot be used: no directory can be created in \/proc \(.*\); choose another\n$/,
  )
  expect(code).toBe(1)
})

test('a file above the directory is named', async () => {
  writeFileSync(path('file'), '')
  const { code, stderr } = await run('up', '--port', '0', '--dir', 'file/data')
  expect(stderr).toBe(
    `samsa: cannot use the directory file/data: ${path('file')} is a file; choose another with --dir DIR\n`,
  )
  expect(code).toBe(1)
})
