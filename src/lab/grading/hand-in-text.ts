/**
 * The plain text that a student submits: a human-readable line with the name, then one line per attempted task in the
 * format of `sharing/address.ts`.
 *
 * Saving, forwarding and pasting can wrap, quote and encode the lines, and add other text around them. This file undoes
 * that damage if it can do so with certainty.
 */

import { ADDRESS_LENGTH_MAX } from '../sharing/address.ts'

const TITLE = 'samsa lab: '

export function handInText(student: string, lines: readonly string[]): string {
  return [TITLE + student, ...lines, ''].join('\n')
}

export function isHandInText(text: string): boolean {
  return text.trimStart().startsWith(TITLE)
}

/** The attempt lines in a text, in order and without duplicates. */
export function attemptLinesIn(text: string): readonly string[] {
  const [, ...rests] = unencoded(text).split(/lesson=/i)
  return [...new Set(rests.map((rest) => `lesson=${repaired(rest.slice(0, ADDRESS_LENGTH_MAX))}`))]
}

/** Undoes quoted-printable encoding by a mail program, and escaping by a web page. */
function unencoded(text: string): string {
  const plain = /lesson=3D/i.test(text)
    ? text
        .replace(/=[ \t]*(\r\n|\r|\n)/g, '')
        .replace(/=([0-9A-F]{2})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    : text
  return plain.replaceAll('&amp;', '&').replace(/[\u00ad\u200b-\u200d\u2060]/g, '')
}

/** The page ends each line with the run's hash. Line breaks and quote marks before that point are removed. */
function repaired(rest: string): string {
  const joined = rest.replace(/[^\S\r\n]*[\r\n][\s>|]*/g, '')
  return /^[^\s<>"]*?&run=[0-9a-f]{16}/.exec(joined)?.[0] ?? /^[^\s<>"]*/.exec(rest)![0]
}
