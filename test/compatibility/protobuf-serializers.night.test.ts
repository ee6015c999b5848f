/**
 * Three Protobuf serializers write two versions of a message through `samsa registry`, and each reads what all have written.
 * Confluent's send descriptors, and that of kafkajs sends source. A program takes the registry's URL, and its steps on standard
 * input. It prints the bytes for each step that has a value, and the value for each step that has bytes.
 */

import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import descriptor from 'protobufjs/ext/descriptor.js'
import { expect, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { output } from '../support/processes/commands.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start } = samsaInTests()
const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const python = process.env['SAMSA_PYTHON']

/** A file in both forms. The descriptor is built here, independently of the registry. */
function file(name: string, source: string, content: object) {
  const type = descriptor.FileDescriptorProto
  const bytes = type.encode(type.fromObject({ name, package: 'shop', syntax: 'proto3', ...content })).finish()
  return {
    name,
    source: `syntax = "proto3"; package shop; ${source}`,
    descriptor: Buffer.from(bytes).toString('base64'),
  }
}

const field = (name: string, number: number, type: string, more: object = {}) => ({
  name,
  number,
  label: 'LABEL_OPTIONAL',
  ...(type.startsWith('.') ? { type: 'TYPE_MESSAGE', typeName: type } : { type: `TYPE_${type}` }),
  ...more,
})
const money = file('money.proto', 'message Money { int32 cents = 1; }', {
  messageType: [{ name: 'Money', field: [field('cents', 1, 'INT32')] }],
})
const common = [field('id', 1, 'STRING'), field('total', 2, '.shop.Money')]
const order = (moreFields: string, message: object) =>
  file('order.proto', `import "money.proto"; message Order { string id = 1; Money total = 2; ${moreFields} }`, {
    dependency: ['money.proto'],
    messageType: [{ name: 'Order', ...message }],
  })
const first = { files: [money, order('', { field: common })], value: { id: 'a', total: { cents: 5 } } }
const second = {
  files: [
    money,
    order('map<string, int32> sizes = 3; optional string note = 4; // new\n', {
      field: [
        ...common,
        field('sizes', 3, '.shop.Order.SizesEntry', { label: 'LABEL_REPEATED' }),
        field('note', 4, 'STRING', { proto3Optional: true, oneofIndex: 0 }),
      ],
      oneofDecl: [{ name: '_note' }],
      nestedType: [
        {
          name: 'SizesEntry',
          field: [field('key', 1, 'STRING'), field('value', 2, 'INT32')],
          options: { mapEntry: true },
        },
      ],
    }),
  ],
  value: { id: 'b', total: { cents: 7 }, sizes: { shoe: 42 }, note: 'é' },
}

test('the Protobuf serializers of Confluent and kafkajs share two versions and read each other', async ({ skip }) => {
  if (!existsSync(path('clients/node_modules/@confluentinc/schemaregistry'))) return skip(INSTALL)
  if (python === undefined) return skip('set SAMSA_PYTHON to a Python with test/compatibility/clients/requirements.txt')
  await using cluster = await startCluster()
  const [, url = ''] = await start(['registry', '--port', '0', '--bootstrap', `${cluster.bootstrap}`]).says(
    /ready (\S+)/,
  )
  const run = async ([interpreter = '', program = '', ...more]: readonly string[], steps: readonly object[]) => {
    const options = { input: JSON.stringify(steps), env: { no_proxy: '127.0.0.1' }, timeoutMs: 240_000 }
    return JSON.parse(await output(interpreter, [path(`programs/${program}`), url, ...more], options)) as unknown[]
  }
  const kafkajs = [process.execPath, 'protobuf-serializers.mjs', 'kafkajs']
  const javascript = [process.execPath, 'protobuf-serializers.mjs', 'confluent']
  const confluent = [python, 'protobuf-serializers.py']

  // So the first version is registered as source, and the second as a descriptor.
  const [early] = await run(kafkajs, [first])
  const written = [...(await run(confluent, [first, second])), ...(await run(javascript, [first, second]))]
  const [late] = await run(kafkajs, [second])
  // kafkajs leaves out the message index that follows the id in Confluent's format.
  written.push(...[early, late].map((hex) => String(hex).replace(/^.{10}/, '$&00')))
  expect(written.map((hex) => String(hex).slice(0, 12))).toEqual(Array(3).fill(['000000000200', '000000000300']).flat())
  expect(await (await fetch(`${url}/subjects/orders-value/versions`)).json()).toEqual([1, 2])

  const read = (program: readonly string[], { files }: typeof first, messages: readonly unknown[]) =>
    run(
      program,
      messages.map((hex) => ({ files, hex })),
    )
  const values = Array(3).fill([first.value, second.value]).flat()
  expect(await read(kafkajs, second, [...written, early, late])).toEqual([...values, first.value, second.value])
  expect(await read(javascript, second, written)).toEqual(values)
  // Only Python reads into a generated class, which may be of the other version.
  expect(await read(confluent, second, written)).toEqual(values)
  expect(await read(confluent, first, written)).toEqual(values.map(({ id, total }) => ({ id, total })))
})
