/** Which addresses a guarded process may reach, and how the lists of other systems are read. Nothing here opens a connection. */

import { expect, test } from 'vitest'
import { allowedRemotes } from '../../../../src/cli/service/edge-values.ts'
import {
  type AllowedAddress,
  AllowedAddresses,
} from '../../../../src/real/processes/isolation/connections/allowed-addresses.ts'
import { socketsInLsof, socketsInNetstat } from '../../../../src/real/processes/isolation/connections/open-sockets.ts'

test.for([
  ['192.0.2.1', '192.0.2.1', true],
  ['192.0.2.1', '192.0.2.10', false],
  ['192.0.2.1:5432', '192.0.2.1', true],
  ['192.0.2.1:6379', '192.0.2.1', false],
  ['192.0.2.0/25', '192.0.2.127', true],
  ['192.0.2.0/25', '192.0.2.128', false],
  ['[2001:db8::1]:5432', '2001:db8::1', true],
  ['2001:db8::/32', '2001:db8::7', true],
  ['2001:db8::/32', '192.0.2.1', false],
] as const)('--allow-remote %s covers port 5432 of %s: %s', async ([text, host, isAllowed]) => {
  const allowed = new AllowedAddresses(allowedRemotes(text) as readonly AllowedAddress[])
  expect(await allowed.has({ host, port: 5432 }, () => [])).toBe(isAllowed)
})

test.for(['', 'db:0', 'http://db', 'db/8', '192.0.2.0/33', '192.0.2.0/', '*'])(
  '--allow-remote refuses "%s"',
  (text) => {
    expect(() => allowedRemotes(text)).toThrow('It takes')
  },
)

const SOCKETS = [
  { port: 8080, peer: undefined },
  { port: 50001, peer: { host: '192.0.2.1', port: 5432 } },
  { port: 50002, peer: { host: '2001:db8::1', port: 443 } },
]

test('listeners and connections are found in the output of lsof', () => {
  const text =
    'p12\nf20\nn*:8080\nf21\nn192.0.2.9:50001->192.0.2.1:5432\np13\nf4\nn[2001:db8::9]:50002->[2001:db8::1]:443\n'
  expect(socketsInLsof(text)).toEqual(SOCKETS)
})

test('they are found in the output of netstat, in any language', () => {
  const lines = [
    '  Proto  Lokale Adresse         Remoteadresse          Status           PID',
    '  TCP    [::]:8080              [::]:0                 ABHÖREN         12',
    '  TCP    192.0.2.9:50001        192.0.2.1:5432         HERGESTELLT     12',
    '  TCP    [2001:db8::9]:50002    [2001:db8::1]:443      SYN_GESENDET    12',
    '  UDP    0.0.0.0:123            *:*                                    12',
  ]
  expect(socketsInNetstat(lines.join('\r\n'))).toEqual(SOCKETS.map((each) => ({ pid: 12, ...each })))
})
