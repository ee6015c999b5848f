/** Reads a user's YAML file. Each scalar except null stays the text that was written, so `1.10` and a long id keep their digits. */

import { isMap, isScalar, isSeq, LineCounter, type Node, parseDocument, type Scalar, visit, type YAMLMap } from 'yaml'
import { secrets } from '../real/secrets/secrets.ts'
import { printable } from '../render/printable.ts'
import { messageOf } from '../world/message-of.ts'
import { wrongUsage } from './command-error.ts'
import { readTextFile } from './text-file.ts'

interface YamlFile {
  readonly content: unknown
  /** The keys that occur again in their map. The last value wins. */
  readonly repeated: readonly { readonly name: string; readonly line: number }[]
  /** The line of the last key or index of a path that the file has. Undefined if it lacks even the first. */
  lineAt(path: readonly string[]): number | undefined
}

/** The usual causes of invalid YAML. */
const hints = [
  [/\u00a0/, '; replace the no-break spaces in the file'],
  [/^```/m, '; remove the lines with ```'],
  [/^ *\t/m, '; indent with spaces, not with tabs'],
] as const

/** `advice` is appended if the file cannot be read. @throws {CommandError} */
export function readYamlFile(path: string, advice: string): YamlFile {
  const refusal = (problem: string) => wrongUsage(printable(`${path}: ${problem}`))
  const text = readTextFile(path, advice, { bytesMax: 2 ** 20, otherwise: 'latin1' }).replace(/\r\n?/g, '\n')
  const lineCounter = new LineCounter()
  // The parser's own search for repeated keys takes quadratic time.
  const options = { uniqueKeys: false, merge: true, logLevel: 'error', prettyErrors: false, lineCounter } as const
  const document = parseDocument(text, options)
  const lineOf = ({ range }: Node) => lineCounter.linePos(range![0]).line
  const needsQuotes = (node: Node, mark: string) =>
    refusal(`line ${lineOf(node)} has a value that begins with ${mark}, which has a meaning in YAML; put it in quotes`)
  const [error] = document.errors
  if (error !== undefined) {
    // The parser's message quotes the text, which may have a password.
    const reason = error.code.toLowerCase().replaceAll('_', ' ')
    const hint = hints.find(([sign]) => sign.test(text))?.[1] ?? ''
    throw refusal(`line ${lineCounter.linePos(error.pos[0]).line} is not valid YAML (${reason})${hint}`)
  }
  const repeated: YamlFile['repeated'][number][] = []
  // These say where secrets are kept, so they are none themselves.
  const references = document.get('secrets')
  const anchors = new Set<string | undefined>()
  visit(document, {
    Value: (_, { anchor }) => void anchors.add(anchor),
    Alias(_, alias) {
      if (!anchors.has(alias.source)) throw needsQuotes(alias, '*')
    },
  })
  visit(document, {
    Map(_, map) {
      for (const key of repeatedKeys(map)) repeated.push({ name: key.source!, line: lineOf(key) })
    },
    Pair(_, { key, value }, parents) {
      if (isScalar(key) && isScalar(value) && parents.at(-1) !== references)
        secrets.learnSettings({ [key.source!]: value.source })
    },
    Scalar(_, scalar) {
      if (scalar.tag !== undefined && !/:(str|int|float|bool|null|merge)$/.test(scalar.tag))
        throw needsQuotes(scalar, '!')
      // The key that merges maps is a symbol.
      if (scalar.value !== null && typeof scalar.value !== 'symbol') scalar.value = scalar.source
      secrets.learn(scalar.source!)
    },
  })
  const lineAt = (path: readonly string[], node: unknown = document.contents): number | undefined => {
    const item = isSeq(node) ? (node.items[Number(path[0])] as Node | undefined) : undefined
    if (item !== undefined) return lineAt(path.slice(1), item) ?? lineOf(item)
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.source === path[0]) : undefined
    return pair && (lineAt(path.slice(1), pair.value) ?? lineOf(pair.key as Node))
  }
  try {
    return { content: document.toJS(), repeated, lineAt }
  } catch (cause) {
    throw refusal(messageOf(cause))
  }
}

function repeatedKeys({ items }: YAMLMap): readonly Scalar[] {
  const keys = items.flatMap(({ key }) => (isScalar(key) && key.source !== '<<' ? key : []))
  return [...Map.groupBy(keys, ({ source }) => source).values()].flatMap((same) => same.slice(1))
}
