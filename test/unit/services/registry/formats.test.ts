import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { InMemoryRegistry } from './in-memory.ts'

const xsd = (body: string) => `<xs:schema xmlns:xs="http://www.w3.org/2001/XMLSchema">${body}</xs:schema>`
const amount = xsd('<xs:simpleType name="Amount"><xs:restriction base="xs:int"/></xs:simpleType>')
const total = (location: string) =>
  xsd(`<xs:include schemaLocation="${location}"/><xs:element name="total" type="Amount"/>`)

test('XML messages are validated against an XSD and its references', () => {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/amount/versions', { schemaType: 'XML', schema: amount })
  const references = [{ name: 'amount.xsd', subject: 'amount', version: 1 }]
  registry.ok('POST /subjects/total/versions', { schemaType: 'XML', schema: total('amount.xsd'), references })
  const validate = (message: string) => registry.ok('POST /schemas/ids/2/validate', { message })
  expect(validate('<?xml version="1.0" encoding="UTF-16"?><total>3</total>')).toEqual({ is_valid: true, messages: [] })
  expect(validate('<total>three</total>')).toEqual({
    is_valid: false,
    messages: [expect.stringMatching(/^line 1: .*'three'/)],
  })
  for (const malformed of ['<total>', '']) expect(validate(malformed)).toMatchObject({ is_valid: false })
})

test('a subject with an XSD refuses every level but NONE, with the reason', () => {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/a/versions', { schemaType: 'XML', schema: amount })
  expect(registry.refused('PUT /config/a', { compatibility: 'FULL' })).toMatch(/^42203 .*XML Schema has no rules/)
})

test('an XSD cannot include files of the registry’s machine', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-xsd-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'amount.xsd'), amount)
  const body = { schemaType: 'XML', schema: total(join(folder, 'amount.xsd')) }
  expect(new InMemoryRegistry().refused('POST /subjects/a/versions', body)).toMatch(/^42201 .*load/)
})

test.each([
  ['XML', '<a>', 'line 1'],
  ['XML', '<a/>', 'not a schema'],
  ['XML', xsd('<xs:element name="a" type="Missing"/>'), 'Missing'],
])('the %s schema %j is invalid', (schemaType, schema, reason) => {
  const { body } = new InMemoryRegistry().ask('POST /subjects/a/versions', { schemaType, schema })
  expect(body).toEqual({ error_code: 42201, message: expect.stringContaining(reason) })
})

test.each([
  ['AVRO', '['],
  ['JSON', '{"not":'],
  ['XML', '<a>'],
  ['PROTOBUF', 'message A {'],
])('a %s schema that is nested too deeply is invalid', (schemaType, opening) => {
  const body = { schemaType, schema: opening.repeat(20_000) }
  expect(new InMemoryRegistry().refused('POST /subjects/a/versions', body)).toMatch(/^42201/)
})

test('a schema cannot reference itself, and a cycle of references in the topic does no harm', () => {
  const registry = new InMemoryRegistry()
  const referring = (subject: string) => ({
    schemaType: 'JSON',
    schema: JSON.stringify({ items: { $ref: subject } }),
    references: [{ name: subject, subject, version: 1 }],
  })
  expect(registry.refused('POST /subjects/a/versions', referring('a'))).toMatch(/^42201 .*version 1 of a/)
  for (const [id, subject, other] of [
    [1, 'a', 'b'],
    [2, 'b', 'a'],
  ] as const) {
    const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: 1 })
    registry.write({ key, value: JSON.stringify({ id, ...referring(other) }) })
  }
  expect(registry.ok('POST /subjects/a/versions', referring('a'))).toEqual({ id: 2 })
})
