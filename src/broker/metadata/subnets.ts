/**
 * The subnets that ACLs have as their host, in CIDR notation (KIP-1276). Bits after the prefix are ignored, so a subnet has many
 * spellings. An IPv4 address is in no IPv6 subnet, and the reverse.
 */

import { addressBytes, addressText } from './ip-address.ts'

/** Whether a host is a well-formed subnet. */
export function isSubnet(host: string): boolean {
  return prefixOf(host) !== undefined
}

export class Subnets {
  /** The number of ACLs, by prefix and spelling. */
  readonly #counts = new Map<string, Map<string, number>>()
  #revision = Symbol()

  /** Results of `containing` are valid while this stays the same. No two instances share a revision. */
  get revision(): symbol {
    return this.#revision
  }

  /** Counts an added or removed ACL. Hosts that are not subnets are ignored. */
  count(host: string, change: 1 | -1): void {
    const prefix = prefixOf(host)
    if (prefix === undefined) return
    const spellings = this.#counts.get(prefix) ?? new Map<string, number>()
    const count = (spellings.get(host) ?? 0) + change
    if (count === 0) spellings.delete(host)
    else spellings.set(host, count)
    if (spellings.size === 0) this.#counts.delete(prefix)
    else this.#counts.set(prefix, spellings)
    this.#revision = Symbol()
  }

  /** The subnets that contain an address, as the ACLs spell them. It takes one probe for each bit. */
  containing(address: string): readonly string[] {
    const bytes = this.#counts.size === 0 ? undefined : addressBytes(address)
    if (bytes === undefined) return []
    const bits = bitsOf(bytes)
    return [...bits].flatMap((_, length) => [...(this.#counts.get(bits.slice(0, length + 1))?.keys() ?? [])])
  }
}

/** The start of `bitsOf` that all addresses of a subnet share. */
function prefixOf(host: string): string | undefined {
  const [, address, length] = /^([^/]+)\/(\d{1,3})$/.exec(host) ?? []
  const bytes = address === undefined ? undefined : addressBytes(address.replace(/^\[(.*)\]$/, '$1'))
  if (bytes === undefined || Number(length) > 8 * bytes.length) return undefined
  // A client with an IPv4-mapped address counts as IPv4, so such a subnet would contain nobody.
  if (host.includes(':') !== addressText(bytes)!.includes(':')) return undefined
  return bitsOf(bytes).slice(0, Number(length) + 1)
}

/** One character for the IP version, and one for each bit. */
function bitsOf(bytes: Uint8Array): string {
  return bytes.reduce((bits, byte) => bits + byte.toString(2).padStart(8, '0'), bytes.length === 4 ? '4' : '6')
}
