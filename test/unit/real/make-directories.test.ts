import { mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { makeDirectories } from '../../../src/real/make-directories.ts'
import { DiskError } from '../../../src/world/disk.ts'
import { withoutLinks, withoutLinux } from '../../support/platform.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-make-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

test('a directory is created with its parents, through links, and is left unchanged if it exists', ({ skip }) => {
  skip(...withoutLinks)
  symlinkSync(folder, join(folder, 'link'), 'junction')
  for (let time = 0; time < 2; time++) makeDirectories(join(folder, 'link', 'a', 'b'))
  expect(statSync(join(folder, 'a', 'b')).isDirectory()).toBe(true)
})

test('a file in the way is named', () => {
  const file = join(folder, 'file')
  writeFileSync(file, '')
  expect(refusalOf(file)).toMatchObject({ code: 'EXISTS', message: 'there is a file in its place' })
  expect(refusalOf(join(file, 'a', 'b'))).toMatchObject({ message: `${file} is a file` })
})

test('a dangling link is reported as one', ({ skip }) => {
  skip(...withoutLinks)
  symlinkSync('nowhere', join(folder, 'link'), 'junction')
  expect(refusalOf(join(folder, 'link'))).toMatchObject({ message: 'there is a dangling link in its place' })
})

// Only Linux has /proc.
test('a path where the system allows no directories is reported at once', ({ skip }) => {
  skip(...withoutLinux)
  const refusal = refusalOf('/proc/samsa/data')
  expect(refusal).toMatchObject({ code: 'NOT_FOUND' })
  expect(refusal?.message).toMatch(/^no directory can be created in \/proc \(ENOENT: /)
})

function refusalOf(path: string): DiskError | undefined {
  try {
    makeDirectories(path, '')
    return undefined
  } catch (error) {
    if (error instanceof DiskError) return error
    throw error
  }
}
