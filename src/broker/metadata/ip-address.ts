/**
 * IP addresses as Kafka has them: as bytes in an envelope, and in Java's text form in ACLs, where hosts are compared as text.
 * That form writes all eight groups of an IPv6 address, so `::1` is `0:0:0:0:0:0:0:1`.
 */

/** The 4 or 16 bytes of an address, or undefined for any other text. */
export function addressBytes(host: string): Uint8Array | undefined {
  if (/^\d{1,3}(\.\d{1,3}){3}$/.test(host)) {
    const parts = host.split('.').map(Number)
    return parts.every((part) => part <= 0xff) ? Uint8Array.from(parts) : undefined
  }
  const [address = ''] = host.split('%')
  const mapped = /^[0:]+:ffff:([\d.]{7,})$/i.exec(address)?.[1]
  if (mapped !== undefined) return addressBytes(mapped)
  const halves = address
    .replace(/(?<=:)\d+\.[\d.]+$/, asGroups)
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':')))
  const [before = [], after = []] = halves
  const omitted = 8 - before.length - after.length
  const isComplete = halves.length === 1 ? omitted === 0 : halves.length === 2 && omitted > 0
  if (!isComplete || !halves.flat().every((group) => /^[\da-f]{1,4}$/i.test(group))) return undefined
  const groups = [...before, ...new Array<string>(omitted).fill('0'), ...after].map((text) => Number.parseInt(text, 16))
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]))
}

/** The last 32 bits of an IPv6 address may be written as an IPv4 address. */
function asGroups(dotted: string): string {
  const bytes = addressBytes(dotted)
  return bytes === undefined ? dotted : [0, 2].map((at) => ((bytes[at]! << 8) | bytes[at + 1]!).toString(16)).join(':')
}

/** The text of an address, or undefined if it has neither 4 nor 16 bytes. */
export function addressText(bytes: Uint8Array): string | undefined {
  if (bytes.length === 4) return bytes.join('.')
  if (bytes.length !== 16) return undefined
  const groups = Array.from({ length: 8 }, (_, at) => ((bytes[2 * at]! << 8) | bytes[2 * at + 1]!).toString(16))
  const text = groups.join(':')
  return text.startsWith('0:0:0:0:0:ffff:') ? bytes.subarray(12).join('.') : text
}

/** The text that an ACL for this host must have. */
export function aclHost(host: string): string {
  const bytes = host.includes(':') ? addressBytes(host) : undefined
  return (bytes && addressText(bytes)) ?? host
}
