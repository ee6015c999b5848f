import type { NetworkInterfaceInfo } from 'node:os'
import { expect, test } from 'vitest'
import { linksTo } from '../../../../../src/lab/node/server/links.ts'

const address = (text: string, internal = false): NetworkInterfaceInfo => {
  const rest = { address: text, netmask: '', mac: '', internal, cidr: null }
  return text.includes(':') ? { ...rest, family: 'IPv6', scopeid: 0 } : { ...rest, family: 'IPv4' }
}
const laptop = {
  lo: [address('127.0.0.1', true), address('::1', true)],
  wlan0: [address('2001:db8::7'), address('fe80::1'), address('192.0.2.7')],
  eth0: [address('198.51.100.7')],
}
const at = (host: string) => ({ address: host, family: host.includes(':') ? 'IPv6' : 'IPv4', port: 8080 })

test('a class gets a link for each address of the machine, with the easiest to type first', () => {
  const short = ['http://192.0.2.7:8080/', 'http://198.51.100.7:8080/']
  expect(linksTo(at('::'), laptop)).toEqual([...short, 'http://[2001:db8::7]:8080/'])
  expect(linksTo(at('0.0.0.0'), laptop)).toEqual(short)
})

test('a server at one address has a link to that address, and a machine without a network has a local link', () => {
  expect(linksTo(at('198.51.100.7'), laptop)).toEqual(['http://198.51.100.7:8080/'])
  expect(linksTo(at('::1'), laptop)).toEqual(['http://[::1]:8080/'])
  expect(linksTo(at('::'), { lo: laptop.lo })).toEqual(['http://127.0.0.1:8080/'])
})
