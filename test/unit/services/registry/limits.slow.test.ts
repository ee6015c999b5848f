/** Large schemas: they take linear time, or are refused. */

import { expect, test } from 'vitest'
import { InMemoryRegistry } from './in-memory.ts'

const many = <T>(count: number, make: (name: string) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(`n${at.toString(36)}`))
const avro = (schema: unknown) => ({ schema: JSON.stringify(schema) })
const json = (schema: unknown) => ({ ...avro(schema), schemaType: 'JSON' })
const chain = (length: number) =>
  Array.from({ length }, (_, at) => ({
    type: 'record',
    name: `R${at}`,
    fields: [{ name: 'a', type: `R${(at + 1) % length}` }],
  }))

test.each([
  ['an Avro enum', 80_000, (count: number) => avro({ type: 'enum', name: 'E', symbols: many(count, String) })],
  ['an Avro union', 3000, (count: number) => avro(many(count, (name) => ({ type: 'fixed', name, size: 1 })))],
  ['a JSON enum', 15_000, (count: number) => json({ enum: many(count, (name) => [name]) })],
])('%s with %i entries is registered and extended in little processor time', (_, count, schemaOf) => {
  const registry = new InMemoryRegistry()
  const before = process.cpuUsage()
  for (const id of [1, 2]) expect(registry.ok('POST /subjects/a/versions', schemaOf(count + id))).toEqual({ id })
  expect(process.cpuUsage(before).user).toBeLessThan(4_000_000)
})

test.each([
  ['is larger than a record', () => ({ schema: 'x'.repeat(1_100_000) }), /^42209/],
  ['consists of empty objects', () => ({ schema: `[${'{},'.repeat(150_000)}{}]` }), /^42201 .*objects and arrays/],
  [
    'repeats a long namespace',
    () => avro({ type: 'fixed', name: 'F', namespace: 'n'.repeat(100_000), size: 1, aliases: many(200, String) }),
    /^42201 .*shorten the namespaces/,
  ],
  ['nests deeply once it is written out', () => avro(chain(500)), /^42201 .*nested deeper/],
])('a schema that %s is refused with the reason', (_, body, refusal) => {
  expect(new InMemoryRegistry().refused('POST /subjects/a/versions', body())).toMatch(refusal)
})

test('an XSD that takes too long is aborted, and the next one is checked', async () => {
  // A worker thread needs the built package.
  const built = new URL('../../../../dist/services/registry/node/formats/xml-thread.js', import.meta.url).href
  const thread = new (await import(built)).XmlThread()
  const xsd = (elements: readonly string[]) => ({
    schema: `<schema xmlns="http://www.w3.org/2001/XMLSchema"><element name="r"><complexType><sequence>${elements.join('')}</sequence></complexType></element></schema>`,
    dependencies: [],
  })
  const slow = xsd(many(4000, (name) => `<element name="${name}" minOccurs="0"/>`))
  expect(() => thread.check(slow, 500)).toThrow('took longer than 500 ms')
  expect(thread.check({ ...xsd([]), message: '<other/>' }, 30_000)).toEqual([expect.stringContaining('other')])
})
