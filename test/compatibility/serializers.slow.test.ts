/**
 * Other people's serializers against two instances of `samsa registry`: they write through the one that forwards, and read from
 * the other. Each program takes the two URLs, and the steps on standard input. For each step it prints the bytes and what it
 * read back, or the error.
 */

import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { output } from '../support/processes/commands.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start } = samsaInTests()
const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const nodeWith = (name: string) => (existsSync(path(`clients/node_modules/${name}`)) ? process.execPath : undefined)

const avro = (...fields: object[]) => ({
  type: 'AVRO',
  schema: JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields }),
})
const json = (properties: object) => ({
  type: 'JSON',
  schema: JSON.stringify({ title: 'Order', type: 'object', properties, additionalProperties: false }),
})

/** `outcome` is the id, or part of the reason for the refusal. */
const steps = [
  { ...avro({ name: 'id', type: 'int' }), value: { id: 1 }, outcome: 1 },
  {
    ...avro({ name: 'id', type: 'int' }, { name: 'note', type: 'string', default: '' }),
    value: { id: 2, note: 'é' },
    outcome: 2,
  },
  { ...avro({ name: 'id', type: 'string' }), value: { id: 'x' }, outcome: 'cannot read data of version 2' },
  { ...avro({ name: 'id', type: 'int' }), value: { id: 3 }, outcome: 1 },
  { ...json({ id: { type: 'integer' } }), value: { id: 1 }, outcome: 3 },
  { ...json({ id: { type: 'integer' }, note: { type: 'string' } }), value: { id: 2, note: 'é' }, outcome: 4 },
  { ...json({ id: { type: 'string' } }), value: { id: 'x' }, outcome: '$.id: the writer allows integers' },
  // Confluent's serializers take descriptors instead of source; their programs use one with this field.
  {
    type: 'PROTOBUF',
    schema: 'syntax = "proto3"; package shop; message Source { string fileName = 1; }',
    value: { fileName: 'a' },
    outcome: 5,
  },
]

test.for([
  [
    '@kafkajs/confluent-schema-registry',
    nodeWith('@kafkajs/confluent-schema-registry'),
    'kafkajs-serializers.mjs',
    INSTALL,
  ],
  ['@confluentinc/schemaregistry', nodeWith('@confluentinc/schemaregistry'), 'confluent-serializers.mjs', INSTALL],
  [
    'confluent-kafka for Python',
    process.env['SAMSA_PYTHON'],
    'confluent-serializers.py',
    'set SAMSA_PYTHON to a Python with test/compatibility/clients/requirements.txt',
  ],
] as const)('%s registers, evolves and reads schemas', async ([, interpreter, program, howToInstall], { skip }) => {
  if (interpreter === undefined) return skip(howToInstall)
  await using cluster = await startCluster()
  const startRegistry = async (): Promise<string> =>
    (await start(['registry', '--port', '0', '--bootstrap', cluster.bootstrap.join()]).says(/ready (\S+)/))[1]!
  const writer = await startRegistry()
  const forwarder = await startRegistry()
  const options = { input: JSON.stringify(steps), env: { no_proxy: '127.0.0.1' }, timeoutMs: 240_000 }
  const printed = await output(interpreter, [path(`programs/${program}`), forwarder, writer], options)
  expect(JSON.parse(printed)).toEqual(
    steps.map(({ value, outcome }) =>
      typeof outcome === 'string'
        ? { status: 409, message: expect.stringContaining(outcome) }
        : { hex: expect.stringMatching(`^000000000${outcome}`), value },
    ),
  )
})
