/** The parts of reading stores that need no other program. `test/compatibility/key-stores.night.test.ts` has the formats. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { CertificateAuthority } from '../../../../src/real/tls/certificates.ts'
import { bestEntry } from '../../../../src/real/tls/stores/identities.ts'
import { loadKeys, loadTrusted } from '../../../../src/real/tls/stores/stores.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-stores-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true })
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

const ours = new CertificateAuthority('ours')
const theirs = new CertificateAuthority('theirs')
const trustedAt = (location: string) => loadTrusted({ trustStore: { location } })!.map(({ subject }) => subject)

it('a directory is trusted with its certificate files, or only with its hashed ones if it has any', () => {
  const directory = dirname(file('ca/key.pem', ours.issue({ commonName: 'a' }).key))
  file('ca/README', 'text')
  file('ca/old.pem/inner.pem', theirs.certificate)
  expect(() => trustedAt(directory)).toThrow(/is a directory with no certificate/)
  file('ca/ours.pem', ours.certificate)
  file('ca/theirs.CRT', theirs.certificate)
  expect(trustedAt(directory)).toEqual(['CN=ours', 'CN=theirs'])
  file('ca/0a1b2c3d.0', ours.certificate)
  expect(trustedAt(directory)).toEqual(['CN=ours'])
})

it('of several keys, the first valid one is used, and a client prefers an issuer that it trusts', () => {
  const identities = [
    ours.issue({ commonName: 'expired', expiresAt: new Date('2021-01-01') }),
    theirs.issue({ commonName: 'foreign' }),
    ours.issue({ commonName: 'alice' }),
    ours.issue({ commonName: 'bob' }),
  ]
  const location = file('keys.pem', identities.map(({ key, cert }) => key + cert).join(''))
  const entries = loadKeys({ keyStore: { location } })
  const trusted = loadTrusted({ ca: ours.certificate })!
  expect(bestEntry(entries, 'server', trusted)?.chain[0].subject).toBe('CN=foreign')
  expect(bestEntry(entries, 'client', trusted)?.chain[0].subject).toBe('CN=alice')
})

const jksStart = Buffer.from('feedfeed00000002ffffffff', 'hex')

it.each([
  ['is empty', ''],
  ['is encoded in base64', jksStart.toString('base64')],
  ['took it for text', jksStart.toString('utf8')],
  ['is cut off', jksStart],
  ['nested too deeply', Buffer.alloc(100_000, '3080', 'hex')],
])('a broken store is explained: %s', (problem, content) => {
  expect(() => trustedAt(file('broken.jks', content))).toThrow(new RegExp(`broken.jks .*${problem}`))
})
