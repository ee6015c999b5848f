import { expect, it } from 'vitest'
import { withAdvertised, withTypedAddress } from '../../../../src/cli/configuration/typed-address.ts'

const at = 'server.properties, line 1'

function addressed(set: Readonly<Record<string, string>>, typed: { readonly host?: string; readonly port?: number }) {
  const given = Object.fromEntries(Object.entries(set).map(([name, value]) => [name, { value, at }]))
  return Object.fromEntries(Object.entries(withTypedAddress(given, typed)).map(([name, { value }]) => [name, value]))
}

it.each([
  ['PLAINTEXT://:9092,CONTROLLER://:9093', { port: 1 }, 'PLAINTEXT://:1,CONTROLLER://:9093'],
  [
    'CONTROLLER://:9093, Inside://a:9092, OUT://b:9094',
    { host: 'c', port: 1 },
    'CONTROLLER://:9093,Inside://c:1,OUT://b:9094',
  ],
  ['PLAINTEXT://[::1]:9092', { port: 1 }, 'PLAINTEXT://[::1]:1'],
  ['PLAINTEXT://:9092', { host: '::1' }, 'PLAINTEXT://[::1]:9092'],
  ['PLAINTEXT://:9092', {}, 'PLAINTEXT://:9092'],
  ['CONTROLLER://:9093', { port: 1 }, 'CONTROLLER://:9093'],
  ['nonsense', { port: 1 }, 'nonsense'],
])('the listeners %s with the typed address %j are %s', (listeners, typed, expected) => {
  expect(addressed({ listeners }, typed)).toEqual({ listeners: expected })
})

it('controllers have the listeners that are named for them', () => {
  const set = { listeners: 'QUORUM://:9093,PLAINTEXT://:9092', 'controller.listener.names': 'quorum' }
  expect(addressed(set, { port: 1 })).toMatchObject({ listeners: 'QUORUM://:9093,PLAINTEXT://:1' })
})

it('the new port is advertised, unless the advertised port differed from the old one', () => {
  const set = (told: string) => ({ listeners: 'PLAINTEXT://:9092', 'advertised.listeners': told })
  const told = (address: string) => addressed(set(address), { port: 1 })['advertised.listeners']
  expect(told('PLAINTEXT://localhost:9092')).toBe('PLAINTEXT://localhost:1')
  expect(told('PLAINTEXT://localhost:19092')).toBe('PLAINTEXT://localhost:19092')
})

it.each([
  [undefined, undefined, 'PLAINTEXT://here:0'],
  ['CONTROLLER://0.0.0.0:9093,IN://0.0.0.0:9092,OUT://out:9094', undefined, 'IN://here:0,OUT://out:9094'],
  ['IN://:9092,OUT://:9094', 'OUT://out:1,IN://in:2', 'IN://here:0,OUT://out:1'],
])('the first of %s, advertised as %s, advertises what was typed: %s', (listeners, told, expected) => {
  const set = Object.entries({ listeners, 'advertised.listeners': told })
  const given = Object.fromEntries(
    set.flatMap(([name, value]) => (value === undefined ? [] : [[name, { value, at: '' }]])),
  )
  const { value } = withAdvertised(given, { host: 'here', port: 0 })['advertised.listeners']!
  expect(value).toBe(expected)
})

it('nothing changes if there are no listeners', () => {
  expect(addressed({ 'num.partitions': '3' }, { port: 1 })).toEqual({ 'num.partitions': '3' })
})
