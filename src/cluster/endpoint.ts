/** Parses and formats addresses in the form that clients and settings use. */

import type { Address } from '../world/network.ts'

/**
 * Parses `HOST` or `HOST:PORT`, with an IPv6 address in brackets. A missing port is 0. Returns undefined if the text is
 * invalid.
 */
export function hostOrEndpoint(text: string): Address | undefined {
  const [, inBrackets, plain, port = '0'] = /^(?:\[([0-9a-fA-F:.%]+)\]|([\w.-]+))(?::([1-9]\d{0,4}))?$/.exec(text) ?? []
  const host = inBrackets ?? plain
  return host === undefined || Number(port) > 65_535 ? undefined : { host, port: Number(port) }
}

/** Formats `HOST:PORT`, or `[HOST]:PORT` if the host is an IPv6 address. */
export function endpointOf({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
