/** Many files through few handles of the system. */

import { mkdtempSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { EXCESS_MAX } from '../../../src/real/file-handles.ts'
import { shareHandles } from '../../../src/real/process-limits.ts'
import { createRealWorld, type RealWorld } from '../../../src/real/world.ts'
import type { DiskFile } from '../../../src/world/disk.ts'

const FILES = 40

let directory: string
let world: RealWorld
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'samsa-handles-')))
  world = createRealWorld({ directory, onHalt: () => undefined, handles: { files: 3, accepted: 10 } })
})
afterEach(async () => {
  world.close()
  // A file stays open until its sync ends, and Windows may keep its directory until then.
  await rm(directory, { recursive: true, force: true, maxRetries: 10 })
})

const openFiles = (count = FILES): DiskFile[] =>
  Array.from({ length: count }, (_, index) => world.disk.open(`file-${index}`, { create: true }))
const synced = (file: DiskFile): Promise<unknown> => new Promise((resolve) => file.sync(resolve))

/** Only Linux lists a process's open files, so the tests that count them are skipped elsewhere. */
const canListOpenFiles = process.platform === 'linux'

/** The files of the directory that this process has open. */
function openPaths(): readonly string[] {
  return readdirSync('/proc/self/fd')
    .flatMap((name) => {
      try {
        return readlinkSync(`/proc/self/fd/${name}`)
      } catch {
        // The handle that listed them.
        return []
      }
    })
    .filter((path) => path.startsWith(directory))
}

describe('files beyond the number of handles', () => {
  it('have none open once they are synced', async ({ skip }) => {
    skip(!canListOpenFiles, 'needs /proc')
    const files = openFiles()
    for (const file of files) file.append([new Uint8Array(10)])
    for (const file of files) await synced(file)
    for (const file of files) await new Promise<void>((resolve) => file.read(0, new Uint8Array(1), () => resolve()))
    // The sync that precedes a close may end after the requested one.
    await expect.poll(() => openPaths().length).toBeLessThanOrEqual(3)
  })

  it('have a bounded number open while nothing is synced', ({ skip }) => {
    skip(!canListOpenFiles, 'needs /proc')
    const files = openFiles(EXCESS_MAX + 60)
    for (const file of files) file.append([new Uint8Array(10)])
    expect(openPaths().length).toBeLessThanOrEqual(3 + EXCESS_MAX + 1)
  })

  it('are closed first if they need no sync', ({ skip }) => {
    skip(!canListOpenFiles, 'needs /proc')
    const [written] = openFiles(1)
    written!.append([new Uint8Array(10)])
    for (let index = 0; index < EXCESS_MAX; index++) world.disk.open(`unwritten-${index}`, { create: true })
    expect(openPaths()).toHaveLength(3)
    expect(openPaths()).toContain(join(directory, 'file-0'))
  })

  it('keep the data that is appended to them alternately', async () => {
    const files = openFiles()
    for (let round = 0; round < 3; round++) {
      for (const [index, file] of files.entries()) file.append([Uint8Array.of(index, round)])
    }
    for (const [index, file] of files.entries()) {
      const into = new Uint8Array(10)
      const count = await new Promise<number>((resolve) => file.read(0, into, (_error, read) => resolve(read)))
      expect([...into.subarray(0, count)]).toEqual([index, 0, index, 1, index, 2])
    }
    for (const file of files) file.close()
    expect([...readFileSync(join(directory, 'file-7'))]).toEqual([7, 0, 7, 1, 7, 2])
  })

  it('can be read many at once', async () => {
    const files = openFiles()
    for (const [index, file] of files.entries()) file.append([new Uint8Array(1000).fill(index)])
    const reads = files.map((file) => {
      const into = new Uint8Array(1000)
      return new Promise<number>((resolve) => file.read(0, into, () => resolve(into[999]!)))
    })
    expect(await Promise.all(reads)).toEqual(files.map((_file, index) => index))
  })
})

describe('the handles of a process', () => {
  it('are divided so that connections leave some for the files', () => {
    for (const openMax of [256, 1024, 20_000, 1_000_000]) {
      const { files, accepted } = shareHandles(openMax)
      expect(files).toBeGreaterThanOrEqual(8)
      expect(files + Math.min(files, EXCESS_MAX) + accepted).toBeLessThan(openMax)
    }
  })
})
