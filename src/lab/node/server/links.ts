/** The URLs at which other machines can reach a local server. */

import type { AddressInfo } from 'node:net'
import type { NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { endpointOf } from '../../../cluster/endpoint.ts'

/**
 * A server on a wildcard address gets one URL per external address, IPv4 first because it is easier to type. A machine
 * without a network gets the loopback URL.
 */
export function linksTo(
  { address, port }: AddressInfo,
  interfaces: ReturnType<typeof networkInterfaces>,
): readonly string[] {
  if (address !== '::' && address !== '0.0.0.0') return [linkOf(address, port)]
  const others = Object.values(interfaces)
    .flatMap((addresses) => addresses ?? [])
    .filter((each) => !each.internal && isReached(each) && (each.family === 'IPv4' || address === '::'))
    .sort((a, b) => a.family.localeCompare(b.family))
    .map((each) => linkOf(each.address, port))
  return others.length > 0 ? others : [linkOf('127.0.0.1', port)]
}

/** Browsers do not accept link-local IPv6 addresses, which need a zone. */
function isReached({ family, address }: NetworkInterfaceInfo): boolean {
  return family === 'IPv4' || !/^fe[89ab]/i.test(address)
}

function linkOf(address: string, port: number): string {
  return `http://${endpointOf({ host: address, port })}/`
}
