/** Decides whether a guarded process may connect to an address. */

import { getServers } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { BlockList, isIP, isIPv6 } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'
import type { Address } from '../../../../world/network.ts'

/** A name or an IP address. The port 0 stands for all. */
export interface AllowedAddress extends Address {
  /** Makes it a subnet with this many fixed bits. */
  readonly prefix?: number
}

const DNS_PORT = 53

/** `host` is an IP address in the form of `hostOf`. A connection to the unspecified address goes to loopback too. */
export function isLoopback(host: string): boolean {
  return /^(127\.|0\.0\.0\.0$|::1?$)/.test(host)
}

export class AllowedAddresses {
  /** Each with the IP addresses that it has stood for so far. */
  readonly #entries: readonly (AllowedAddress & { readonly known: BlockList })[]

  constructor(allowed: readonly AllowedAddress[]) {
    const resolvers = getServers().flatMap((host) => (isIP(host) ? { host, port: DNS_PORT } : []))
    this.#entries = [...resolvers, ...allowed].map((entry) => ({ known: new BlockList(), ...entry }))
  }

  /** Of this machine's other addresses, it allows those of its host name, and the ports on which the guarded processes listen. */
  async has({ host, port }: Address, listeningPorts: () => readonly number[]): Promise<boolean> {
    for (const { known, prefix, ...entry } of this.#entries) {
      if (entry.port !== 0 && entry.port !== port) continue
      // The addresses of a name may change during a test.
      for (const each of known.check(host, familyOf(host)) ? [] : await addressesOf(entry.host))
        known.addSubnet(each, prefix ?? (isIPv6(each) ? 128 : 32), familyOf(each))
      if (known.check(host, familyOf(host))) return true
    }
    const isOwn = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === host))
    return isOwn && (listeningPorts().includes(port) || (await addressesOf(hostname())).includes(host))
  }
}

const familyOf = (host: string) => (isIPv6(host) ? 'ipv6' : 'ipv4')

async function addressesOf(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true }).catch(() => [])
  return found.map(({ address }) => address)
}
