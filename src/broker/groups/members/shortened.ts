/** Shortens text from clients for log lines, error messages and member ids. A string in a request can have 32 767 bytes. */

const CHARACTERS_MAX = 1000

export function shortened(text: string): string {
  if (text.length <= CHARACTERS_MAX) return text
  // Half of a surrogate pair cannot be encoded.
  return `${text.slice(0, CHARACTERS_MAX).replace(/[\ud800-\udbff]$/, '')}...`
}
