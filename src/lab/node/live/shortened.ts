/** Bounds the texts that clients choose: ids, names of groups, keys and values. */

const LENGTH_MAX = 80

export function shortened(text: string): string {
  return text.length <= LENGTH_MAX ? text : `${text.slice(0, LENGTH_MAX).replace(/[\ud800-\udbff]$/, '')}…`
}

/** Bytes that are not text are shown in hexadecimal. */
export function shortenedBytes(bytes: Uint8Array): string {
  const head = Buffer.from(bytes.subarray(0, 4 * LENGTH_MAX))
  const text = shortened(head.toString())
  return /[\0\ufffd]/.test(text) ? shortened(head.toString('hex').replace(/..(?!$)/g, '$& ')) : text
}
