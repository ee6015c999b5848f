import { expect, test } from 'vitest'
import { knownMutant } from '../../../src/cli/known-mutant.ts'
import {
  advertisedAddress,
  hostAndPort,
  hostsAndPorts,
  integerIn,
  keyValue,
  positiveMinutes,
  sizesIn,
} from '../../../src/cli/option-values.ts'
import { mutants } from '../../../src/sim/mutants/table.ts'

test('counts and ports are decimal integers within their bounds, and nothing else', () => {
  const port = integerIn(0, 65_535)
  expect([port('0'), port('9092'), port('65535')]).toEqual([0, 9092, 65_535])
  for (const text of ['', '-1', '65536', '1.5', '0x10', '1e3', ' 7', 'seven'])
    expect(() => port(text)).toThrow(/0 to 65535/)
})

test("addresses may begin with a listener name, as in Kafka's settings", () => {
  const address = { host: 'broker', port: 9092 }
  expect(hostsAndPorts('PLAINTEXT://broker:9092, internal://[::1]:1')).toEqual([address, { host: '::1', port: 1 }])
  expect(advertisedAddress('PLAINTEXT://broker:9092')).toEqual(address)
  expect(hostAndPort('SASL_SSL://broker:9092')).toEqual(address)
  for (const text of ['http://broker:8081', 'PLAINTEXT://:9092', 'PLAINTEXT://broker'])
    expect(() => hostAndPort(text)).toThrow(/HOST:PORT/)
})

test('minutes may be fractions, but not zero', () => {
  expect([positiveMinutes('5'), positiveMinutes('0.5')]).toEqual([5, 0.5])
  for (const text of ['0', '-1', 'x', '', '1,5']) expect(() => positiveMinutes(text)).toThrow(/minutes/)
})

test('settings are collected by key; a value may hold an equals sign, or be empty', () => {
  const set = keyValue('b==', keyValue('a=1'))
  expect(keyValue('c=', set)).toEqual({ a: '1', b: '=', c: '' })
  expect(keyValue('a=2', set)['a']).toBe('2')
  for (const text of ['a', '=1', '']) expect(() => keyValue(text)).toThrow(/KEY=VALUE/)
})

test('an unknown mutant is rejected with the nearest name', () => {
  expect(() => knownMutant(mutants[0]!.name.slice(0, -1))).toThrow(`did you mean ${mutants[0]!.name}`)
  expect(knownMutant(mutants[0]!.name)).toBe(mutants[0])
})

test('sizes are bytes, or have a binary suffix', () => {
  const parse = sizesIn(0, 1_048_576)
  expect(parse('0,100, 16k,16KiB,64 kB,1m,7b')).toEqual([0, 100, 16_384, 16_384, 65_536, 1_048_576, 7])
  for (const text of ['', '2m', '1g', 'k', '1.5k', '-1', '1k,'])
    expect(() => parse(text)).toThrow(/It takes sizes from 0/)
})
