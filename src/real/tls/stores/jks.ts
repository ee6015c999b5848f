/**
 * Reads Java's own stores, JKS and JCEKS. Only their keys are encrypted. The store's password protects a digest, so as in
 * Java, a store can be read without it. Secret keys, which JCEKS stores as serialized Java objects, are not supported.
 *
 *     store       = [magic u32][version u32][count u32][entry…][SHA-1 of the password, a phrase and the preceding bytes]
 *     entry       = [1 u32][alias][time u64][key][count u32][certificate…] | [2 u32][alias][time u64][certificate]
 *     certificate = [type, from version 2][length u32][DER]
 *     key         = [length u32][encrypted PKCS8]            alias, type = [length u16][text]
 */

import { DerError } from '../der.ts'
import { digestOf, utf16Of } from './password-ciphers.ts'
import { type StoreContents, type StoredKey, StoreError } from './store-contents.ts'

const PRIVATE_KEY = 1
const TRUSTED_CERTIFICATE = 2
const SECRET_KEY = 3
const PHRASE = Buffer.from('Mighty Aphrodite')

/** Whether the bytes begin with the magic number of JKS or JCEKS. */
export function isJks(bytes: Buffer): boolean {
  return ['feedfeed', 'cececece'].includes(bytes.toString('hex', 0, 4))
}

/** Returns the certificates and the keys, which stay encrypted. @throws {StoreError | DerError} */
export function readJks(bytes: Buffer, password: string | undefined): StoreContents {
  let at = 4
  const take = (length: number): Buffer => {
    at += length
    if (at > bytes.length) throw new DerError('a value is cut off')
    return bytes.subarray(at - length, at)
  }
  const u32 = (): number => take(4).readUInt32BE()
  const skipText = (): void => void take(take(2).readUInt16BE())
  const version = u32()
  const certificate = (): Buffer => {
    if (version > 1) skipText()
    return take(u32())
  }
  const keys: StoredKey[] = []
  const certificates: Buffer[] = []
  for (let entries = u32(); entries > 0; entries--) {
    const kind = u32()
    skipText()
    take(8)
    if (kind === SECRET_KEY) throw new StoreError('is a JCEKS store with a secret key', { isConvertible: true })
    if (kind === TRUSTED_CERTIFICATE) certificates.push(certificate())
    else if (kind === PRIVATE_KEY) {
      const encoded = take(u32())
      const chain: Buffer[] = []
      for (let count = u32(); count > 0; count--) chain.push(certificate())
      keys.push({ encoded, chain })
      // Java trusts a key's own certificate, but not its issuers.
      certificates.push(...chain.slice(0, 1))
    } else throw new DerError('an entry is of an unknown kind')
  }
  if (password !== undefined && !digestOf('sha1', utf16Of(password), PHRASE, bytes.subarray(0, at)).equals(take(20))) {
    throw new StoreError('has another password, or is damaged')
  }
  return { keys, certificates }
}
