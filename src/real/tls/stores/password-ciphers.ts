/**
 * Decrypts the parts of stores that a password protects. Most of these schemes are obsolete, and Node does not offer them,
 * but Java reads them and many stores still have them. Nothing is ever encrypted here.
 *
 * Sources: RFC 8018 (PBES1 and PBES2), RFC 7292, appendix B (PKCS12), and the stores that `keytool` writes.
 */

import { createDecipheriv, getCipherInfo, hash, pbkdf2Sync } from 'node:crypto'
import { unlessFailed } from '../../../world/caught.ts'
import { DerError, DerValue, Tag } from '../der.ts'
import { decryptRc2 } from './rc2.ts'
import { StoreError } from './store-contents.ts'

/** Returns undefined if it notices that the password is wrong. `algorithm` is `{ identifier, parameters }`. */
type Scheme = (algorithm: DerValue, encrypted: Buffer, password: string) => Buffer | undefined
type Cipher = (key: Buffer, iv: Buffer, encrypted: Buffer) => Buffer | undefined

const SCHEMES: Readonly<Record<string, Scheme>> = {
  '1.2.840.113549.1.5.3': pbes1('md5'),
  '1.2.840.113549.1.5.10': pbes1('sha1'),
  '1.2.840.113549.1.5.13': pbes2,
  '1.2.840.113549.1.12.1.3': pkcs12(24, decryptDes),
  '1.2.840.113549.1.12.1.4': pkcs12(16, decryptDes),
  '1.2.840.113549.1.12.1.5': pkcs12(16, decryptRc2),
  '1.2.840.113549.1.12.1.6': pkcs12(5, decryptRc2),
  '1.3.6.1.4.1.42.2.17.1.1': jks,
  '1.3.6.1.4.1.42.2.19.1': jceks,
}

/** Returns the sequence that was encrypted, or undefined if the password is wrong. @throws {StoreError | DerError} */
export function decrypt(algorithm: DerValue, encrypted: Buffer, password: string): DerValue | undefined {
  const plain = supported(SCHEMES, algorithm)(algorithm, encrypted, password)
  // One wrong password in 256 gives valid padding.
  if (plain?.[0] !== Tag.sequence) return undefined
  const value = unlessFailed(() => new DerValue(plain, 'BER'))
  return value?.encoded.length === plain.length ? value : undefined
}

function supported<T>(table: Readonly<Record<string, T>>, algorithm: DerValue): T {
  const oid = algorithm.at(0).oid()
  if (table[oid] !== undefined) return table[oid]
  throw new StoreError(`is encrypted with RC4 or another unsupported algorithm (${oid})`, { isConvertible: true })
}

const DERIVATIONS = { '1.2.840.113549.1.5.12': pbkdf2Sync }

const HMAC_DIGESTS = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
}

const PBES2_CIPHERS = {
  '1.2.840.113549.3.7': 'des-ede3-cbc',
  '2.16.840.1.101.3.4.1.2': 'aes-128-cbc',
  '2.16.840.1.101.3.4.1.22': 'aes-192-cbc',
  '2.16.840.1.101.3.4.1.42': 'aes-256-cbc',
}

function pbes2(algorithm: DerValue, encrypted: Buffer, password: string): Buffer | undefined {
  const derivation = algorithm.at(1, 0)
  const encryption = algorithm.at(1, 1)
  const derive = supported(DERIVATIONS, derivation)
  const cipher = supported(PBES2_CIPHERS, encryption)
  const { salt, iterations } = stretchingOf(derivation)
  const hmac = derivation
    .at(1)
    .children()
    .find(({ tag }) => tag === Tag.sequence)
  const digest = hmac === undefined ? 'sha1' : supported(HMAC_DIGESTS, hmac)
  const key = derive(password, salt, iterations, getCipherInfo(cipher)!.keyLength, digest)
  return decryptBlocks(cipher, key, encryption.at(1).content, encrypted)
}

function pbes1(digest: string): Scheme {
  return (algorithm, encrypted, password) => {
    const { salt, iterations } = stretchingOf(algorithm)
    const derived = iterated(digest, iterations, Buffer.concat([Buffer.from(password), salt]))
    return decryptDes(derived.subarray(0, 8), derived.subarray(8, 16), encrypted)
  }
}

const SHA1_BYTES = 20
const SHA1_BLOCK_BYTES = 64
const FOR_KEY = 1
const FOR_IV = 2

function pkcs12(keyBytes: number, cipher: Cipher): Scheme {
  return (algorithm, encrypted, password) => {
    const stretching = stretchingOf(algorithm)
    const under = (secret: Buffer) =>
      cipher(pkcs12Bytes(FOR_KEY, keyBytes, secret, stretching), pkcs12Bytes(FOR_IV, 8, secret, stretching), encrypted)
    const plain = under(utf16Of(`${password}\0`))
    // Some programs omit the terminator of an empty password.
    return password === '' && plain?.[0] !== Tag.sequence ? under(Buffer.alloc(0)) : plain
  }
}

function pkcs12Bytes(purpose: number, length: number, secret: Buffer, { salt, iterations }: Stretching): Buffer {
  const inBlocks = (bytes: Buffer) => Buffer.alloc(Math.ceil(bytes.length / SHA1_BLOCK_BYTES) * SHA1_BLOCK_BYTES, bytes)
  const input = Buffer.concat([Buffer.alloc(SHA1_BLOCK_BYTES, purpose), inBlocks(salt), inBlocks(secret)])
  const output = Buffer.alloc(length)
  for (let filled = 0; filled < length; filled += SHA1_BYTES) {
    const digest = iterated('sha1', iterations, input)
    digest.copy(output, filled)
    // Each block after the first is a big-endian number, to which the repeated digest and 1 are added.
    for (let block = SHA1_BLOCK_BYTES; block < input.length; block += SHA1_BLOCK_BYTES) {
      for (let at = SHA1_BLOCK_BYTES - 1, sum = 1; at >= 0; at--, sum >>= 8) {
        sum += input[block + at]! + digest[at % SHA1_BYTES]!
        input[block + at] = sum
      }
    }
  }
  return output
}

/** `[salt][the key, XORed with a chain of digests][digest of the password and the key]` */
function jks(_algorithm: DerValue, encrypted: Buffer, password: string): Buffer | undefined {
  const secret = utf16Of(password)
  const plain = Buffer.from(encrypted.subarray(SHA1_BYTES, -SHA1_BYTES))
  let mask = encrypted.subarray(0, SHA1_BYTES)
  for (let at = 0; at < plain.length; at++) {
    if (at % SHA1_BYTES === 0) mask = digestOf('sha1', secret, mask)
    plain[at]! ^= mask[at % SHA1_BYTES]!
  }
  return digestOf('sha1', secret, plain).equals(encrypted.subarray(-SHA1_BYTES)) ? plain : undefined
}

/** Java's PBEWithMD5AndTripleDES, which stretches each half of the salt separately. */
function jceks(algorithm: DerValue, encrypted: Buffer, password: string): Buffer | undefined {
  const { salt, iterations } = stretchingOf(algorithm)
  const halves = [salt.subarray(0, 4), salt.subarray(4)]
  const derived = Buffer.concat(halves.map((half) => iterated('md5', iterations, half, Buffer.from(password))))
  return decryptDes(derived.subarray(0, 24), derived.subarray(24), encrypted)
}

interface Stretching {
  readonly salt: Buffer
  readonly iterations: number
}

/** Java's limit. A damaged count could otherwise block the process for minutes. */
const ITERATIONS_MAX = 5_000_000

function stretchingOf(algorithm: DerValue): Stretching {
  const salt = algorithm.at(1, 0).content
  const iterations = algorithm.at(1, 1).integer()
  if (iterations < 1 || iterations > ITERATIONS_MAX) throw new DerError('the number of iterations is invalid')
  return { salt, iterations }
}

function iterated(algorithm: string, iterations: number, first: Buffer, ...suffix: readonly Buffer[]): Buffer {
  let bytes = first
  for (let round = 0; round < iterations; round++) bytes = digestOf(algorithm, bytes, ...suffix)
  return bytes
}

/** DES with one, two or three keys. All are triple DES with the key repeated, which is the only form that Node has. */
function decryptDes(key: Buffer, iv: Buffer, encrypted: Buffer): Buffer | undefined {
  return decryptBlocks('des-ede3-cbc', Buffer.alloc(24, key), iv, encrypted)
}

function decryptBlocks(cipher: string, key: Buffer, iv: Buffer, encrypted: Buffer): Buffer | undefined {
  if (iv.length !== getCipherInfo(cipher)!.ivLength) throw new DerError('an initialization vector is invalid')
  const decipher = createDecipheriv(cipher, key, iv)
  return unlessFailed(() => Buffer.concat([decipher.update(encrypted), decipher.final()]))
}

/** The digest of the concatenated parts. */
export function digestOf(algorithm: string, ...parts: readonly Buffer[]): Buffer {
  return hash(algorithm, Buffer.concat(parts), 'buffer')
}

/** Text in big-endian UTF-16. */
export function utf16Of(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
