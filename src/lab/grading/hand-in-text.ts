/**
 * What a student hands in, as plain text: a line for people with the name, then one for each task that was tried, as in
 * `sharing/address.ts`. On its way to the lecturer such a text is saved, forwarded and pasted: lines are broken, quoted and
 * encoded, and other text stands around them. All of that is repaired here where it can be done for certain.
 */

import { ADDRESS_LENGTH_MAX } from '../sharing/address.ts'

export function handInText(student: string, lines: readonly string[]): string {
  return [`samsa lab: ${student}`, ...lines, ''].join('\n')
}

/** The lines of attempts in a text, in their order, each once. */
export function attemptLinesIn(text: string): readonly string[] {
  const [, ...rests] = unencoded(text).split(/lesson=/i)
  return [...new Set(rests.map((rest) => `lesson=${repaired(rest.slice(0, ADDRESS_LENGTH_MAX))}`))]
}

/** As it was before a mail program (quoted-printable) or a web page made something else of its signs. */
function unencoded(text: string): string {
  const plain = /lesson=3D/i.test(text)
    ? text
        .replace(/=[ \t]*(\r\n|\r|\n)/g, '')
        .replace(/=([0-9A-F]{2})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    : text
  return plain.replaceAll('&amp;', '&').replace(/[\u00ad\u200b-\u200d\u2060]/g, '')
}

/** The page ends each line with the hash of the run: up to there a line may have been broken, and perhaps quoted. */
function repaired(rest: string): string {
  const joined = rest.replace(/[^\S\r\n]*[\r\n][\s>|]*/g, '')
  return /^[^\s<>"]*?&run=[0-9a-f]{16}/.exec(joined)?.[0] ?? /^[^\s<>"]*/.exec(rest)![0]
}
