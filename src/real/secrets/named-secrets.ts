/** Finds the parts of a text that their surroundings mark as secrets, such as a name before them. The time is linear. */

import { isSecretName } from './secret-names.ts'
import type { Span } from './spans.ts'

/** The first group of each is a secret. */
const FORMS = [
  // The login of a URL. Users forget to encode a slash or a quote in it.
  /:\/\/[^\s:/"[]{0,200}:([^\s/"]{1,2000}|(?!\d+[/?,"']|\{)(?:(?!:\/\/|",)\S){1,200}?)@/dg,
  /\bhttps?:\/\/([\w-]{16,200})@/dg,
  /(?<![^\s='"])[\w.-]{1,100}:([^\s/,"]{1,200})@(?!sha256)(?:tcp\(|\{|[\w.-]{1,200}:\d)/dg,
  /\bjdbc:oracle:\w{1,10}:\w{1,100}\/([^\s@]{1,200})@/dg,
  /\bBearer ((?![a-z]{1,14}(?![\w+/=-]))[\w.~+/=-]{8,})/dg,
  /\b(?:PASSWORD|IDENTIFIED BY) '([^']{1,200})'/dg,
  /\bcurl\b.{0,300}? (?:-u ?|--user[ =])['"]?[^\s:]{1,100}:([^\s'"]+)/dg,
  /\b(?:(?:mysql|mariadb)\b.{0,200}? -p|(?:redis|valkey)-cli\b.{0,200}? -a |(?:sshpass|mongosh)\b.{0,200}? -p )['"]?([^\s'"]+)/dg,
]
/** `NAME=`, `NAME: `, `"NAME":`, `["NAME",` or `--NAME `. A colon before a digit gives a port or a number of partitions. */
const NAME =
  /(?<![\w.-])(?:(--[\w.-]{1,100}) (?![-<])|(?<=\[")([\w-]{1,100})", ?(?=")|([\w.-]{1,100})["']?(?: {1,40}=>? {0,40}|=>?|: {1,40}|(?<="):| ?:(?![\d/:]) ?))/g
/** Without quotes, a separator belongs to a value unless the value ends there or another name follows. */
const VALUE =
  /"((?:[^"\\\n]|\\.){0,8000})|'((?:[^'\\\n]|\\.){0,8000})|(?<==)\{([^{}\n]{1,200})\}|(?![[{])((?:[^\s"'\\&;,)\]}]|\\(?!["'n])|'(?=\w)|[&;,)\]}](?![&;,)\]}]{0,9}(?:[\s"']|$)|[\w. -]{1,40}=)){1,8000})/dy
const SCHEME = /["']?(?:Basic|Bearer|Token|ApiKey) /iy
const COOKIES = /["']?([^"'\\\n]+)/dy
/** A reference to a secret, or its absence, helps the reader and reveals nothing. */
const NO_SECRET = /^(\$[A-Z_]+|\$\{[\w.:/]+\}?|%[A-Z_]+%|undefined|null|None|true|false|\*+|[|>]-?|)$/

export function namedSecretsIn(text: string): readonly Span[] {
  const spans = FORMS.flatMap((form) => Array.from(text.matchAll(form), groupOf))
  const isJaas = text.includes('LoginModule')
  let end = 0
  for (const { 0: head, 1: option, 2: header, 3: name = option ?? header!, index } of text.matchAll(NAME)) {
    const at = index + head.length
    if (index < end || !(marksSecret(name, text.slice(at, at + 4)) || (isJaas && name.startsWith('user_')))) continue
    const value = matchAt(
      /cookie$/i.test(name) ? COOKIES : VALUE,
      text,
      at + (matchAt(SCHEME, text, at)?.[0].length ?? 0),
    )
    if (value === null) continue
    spans.push(groupOf(value))
    end = value.index + value[0].length
  }
  return spans.filter((span) => !NO_SECRET.test(text.slice(...span)))
}

/** The same for one argument or setting. Its end is known, so its secret may have spaces and quotes. */
export function namedSecretsInWord(word: string): readonly Span[] {
  const [head = '', name = ''] = /^(?:--[\w-]+=(?=[\w.-]+=))?([\w.-]+)(?:=|(?<=\.password) )/.exec(word) ?? []
  const value = word.slice(head.length)
  const isWhole = marksSecret(name, value) && !NO_SECRET.test(value) && !/^("[^"\n]*"|'[^'\n]*');?$/.test(value)
  const login = /^(?:[\w.-]+=){0,2}[\w+:]{1,40}:\/\/[^\s:/]*:([^/]+)@/d.exec(word)
  return [
    ...namedSecretsIn(word),
    ...(isWhole ? [[head.length, word.length] as const] : []),
    ...(login === null ? [] : [groupOf(login)]),
  ]
}

/** The spans in each argument of a command. An option marks the argument after it. */
export function namedSecretsInCommand(words: readonly string[]): readonly (readonly Span[])[] {
  const ofLine = namedSecretsIn(words.join(' '))
  let next = 0
  return words.map((word, index) => {
    const at = next
    next += word.length + 1
    const option = /^-[\w.-]+$/.exec(words[index - 1] ?? '')?.[0]
    if (option !== undefined && isSecretName(option) && /^[^-]/.test(word)) return [[0, word.length]]
    const own = ofLine.filter(([start]) => start >= at && start < at + word.length)
    return [...namedSecretsInWord(word), ...own.map(([start, end]): Span => [start - at, end - at])]
  })
}

/** `PWD` is a password in ODBC, and the current folder in a shell. */
function marksSecret(name: string, value: string): boolean {
  return isSecretName(name) && !(name === 'PWD' && /^["']?(\/|\w:)/.test(value))
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at
  return pattern.exec(text)
}

function groupOf({ indices }: RegExpExecArray): Span {
  return indices!.slice(1).find((span) => span !== undefined)!
}
