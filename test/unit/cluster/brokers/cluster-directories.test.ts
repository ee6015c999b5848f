import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { clusterDirectories } from '../../../../src/cluster/brokers/cluster-directories.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-directories-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

test('a cluster finds its directories again, and only one of the same size does', () => {
  const directories = clusterDirectories(join(folder, 'data'), 3)
  expect(directories).toEqual([1, 2, 3].map((id) => join(folder, 'data', `broker-${id}`)))
  expect(clusterDirectories(join(folder, 'data'), 3)).toEqual(directories)
  expect(() => clusterDirectories(join(folder, 'data'), 5)).toThrow(
    /holds the brokers 1, 2, 3 of a cluster, and 5 were asked for; start as many as it has/,
  )
})

test('a directory from which a broker was taken away is refused', () => {
  clusterDirectories(folder, 3)
  rmSync(join(folder, 'broker-1'), { recursive: true })
  expect(() => clusterDirectories(folder, 3)).toThrow(/holds the brokers 2, 3 of a cluster/)
  expect(readdirSync(folder)).toEqual(['broker-2', 'broker-3'])
})

test('the directory of a single broker, and a file in its place, are refused', () => {
  writeFileSync(join(folder, 'meta.properties'), 'version=1\n')
  expect(() => clusterDirectories(folder, 3)).toThrow(/holds the data of a single broker; choose another directory/)
  mkdirSync(join(folder, 'other'))
  writeFileSync(join(folder, 'other', 'data'), '')
  expect(() => clusterDirectories(join(folder, 'other', 'data'), 3)).toThrow(
    /other[\\/]data cannot be used: there is a file in its place; choose another$/,
  )
})
