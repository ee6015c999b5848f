import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { apis } from '../../../src/protocol/apis.ts'
import { clientApis, leavesInDoubt, reactionsTo } from '../../../src/protocol/client-reactions.ts'
import { errorCode } from '../../../src/protocol/errors.ts'

const sources = ['client', 'wire'].flatMap((name) => {
  const folder = fileURLToPath(new URL(`../../../src/${name}`, import.meta.url))
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
  return files.map((file) => readFileSync(join(folder, file), 'utf8'))
})

test('the table has exactly the APIs that the client sends', () => {
  const used = new Set(sources.flatMap((text) => text.match(/(?<=\bapis\.)\w+/g) ?? []))
  const sent = Object.entries(apis).flatMap(([key, { name }]) => (used.has(key) ? [name] : []))
  expect(sent.toSorted()).toEqual(clientApis.toSorted())
})

test('the client does not read the table that it is checked against', () => {
  expect(sources.filter((text) => text.includes("client-reactions.ts'"))).toEqual([])
})

test('an unexpected code gets the default of its API, and may be retried if it is retriable', () => {
  expect(reactionsTo('InitProducerId', 9999)).toEqual(['stop'])
  expect(reactionsTo('JoinGroup', errorCode.NOT_ENOUGH_REPLICAS)).toEqual(['fail', 'retry'])
  expect(leavesInDoubt('Produce', 9999)).toBeUndefined()
})
