/** The encodings of SASL's messages: UTF-8, base64 (RFC 4648), and the escapes in user names (RFC 5802 §5.1). */

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'

/** Standard base64, with padding. */
export function toBase64(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at += 3) {
    const group = (bytes[at]! << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0)
    for (let digit = 0; digit < 4; digit++) {
      text += at + digit > bytes.length ? '=' : DIGITS[(group >> (18 - 6 * digit)) & 63]
    }
  }
  return text
}

/** The URL-safe alphabet, without padding. */
export function toBase64Url(bytes: Uint8Array): string {
  return toBase64(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** Decodes either alphabet, with or without padding. Returns undefined if the text is not base64. */
export function fromBase64(text: string): Uint8Array | undefined {
  const digits = text.replace(/={1,2}$/, '')
  if (digits.length % 4 === 1 || /[^\w+/-]/.test(digits)) return undefined
  const bytes = new Uint8Array((digits.length * 3) >> 2)
  let bits = 0
  for (let at = 0; at < digits.length; at++) {
    const digit = digits[at]!
    bits = (bits << 6) | (digit === '-' ? 62 : digit === '_' ? 63 : DIGITS.indexOf(digit))
    // Every digit but the first of a group completes a byte.
    if (at % 4 > 0) bytes[(at * 3) >> 2] = bits >> (6 - 2 * (at % 4))
  }
  return bytes
}

export function escapeName(name: string): string {
  return name.replaceAll('=', '=3D').replaceAll(',', '=2C')
}

/** Returns undefined if the name is empty or has an invalid escape. */
export function unescapeName(escaped: string): string | undefined {
  if (escaped === '' || /=(?!2C|3D)/.test(escaped)) return undefined
  return escaped.replaceAll('=2C', ',').replaceAll('=3D', '=')
}
