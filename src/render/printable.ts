/**
 * Makes untrusted text, such as topic names and client ids, safe for a terminal. Characters that could move the cursor,
 * change colours or reverse the writing direction are shown as codes: `\u{1b}`.
 */

/** Control and format characters, line and paragraph separators, and lone surrogates. */
const unprintable = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu

export function printable(text: string): string {
  return text.replace(unprintable, code)
}

/** As `printable`, but escapes all non-ASCII characters too, so that each character takes one column. */
export function printableAscii(text: string): string {
  return text.replace(/[^\u0020-\u007e]/gu, code)
}

function code(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`
}
