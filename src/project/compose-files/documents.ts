/** The YAML of one compose file as Compose sees it: aliases and merge keys are resolved, references replaced, and scalars are text. */

import {
  type Alias,
  type Document,
  isAlias,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  type Scalar,
  visit,
  type YAMLMap,
} from 'yaml'
import { isObject, type Json } from '../../world/checks.ts'
import { getOrInsert } from '../../world/maps.ts'
import { NOT_UTF8, type StandIn } from '../env-files/compose-env.ts'
import { ProjectError } from '../project-error.ts'
import { placeOf, readText } from '../project-files.ts'
import { interpolated, type Scope } from '../variables.ts'
import { plainScalar } from './scalars.ts'

/** The keys and indexes that lead to a value. */
export type Path = readonly string[]

export interface ComposeDocument {
  readonly content: Json
  /** Where `!reset` or `!override` drops the value of an earlier file. */
  readonly resets: readonly Path[]
  /** What is wrong with single values. The others can be used. */
  readonly problems: readonly { readonly path: Path; readonly message: string }[]
  /** The file and the line of a value, or of the nearest one around it. */
  readonly placeAt: (...path: Path) => string
}

export interface References {
  readonly lookUp: Scope['lookUp']
  readonly standIn?: StandIn
}

/** Aliases can double the size with each line. Compose has the same limit. */
const VALUES_MAX = 100_000
const DEPTH_MAX = 100
const REPAIRS_MAX = 100

/** @throws {ProjectError} */
export function composeDocuments(file: string, references: References): readonly ComposeDocument[] {
  const { documents, lineCounter } = parsed(file)
  const placeOfNode = (node: Node | undefined) => placeOf(file, lineCounter.linePos(node?.range?.[0] ?? 0).line)
  return documents.map((document) => new Conversion(document, references, placeOfNode).result())
}

/** Unlike the standard, Compose needs no indentation within quotes and brackets, where it means nothing. Such lines get some. */
function parsed(file: string) {
  let text = readText(file).replace(/\r\n?/g, '\n')
  let refusal: string | undefined
  for (let repairs = 0; repairs < REPAIRS_MAX; repairs++) {
    const lineCounter = new LineCounter()
    const documents = parseAllDocuments(text, {
      schema: 'failsafe',
      uniqueKeys: false,
      prettyErrors: false,
      lineCounter,
    })
    const [error] = documents
      .flatMap(({ errors }) => errors)
      .filter(({ message }) => !message.startsWith('Comments must'))
    if (error === undefined) return { lineCounter, documents: documents.map((each) => withExactEnd(each, text)) }
    const { line } = lineCounter.linePos(error.pos[0])
    refusal ??= `${placeOf(file, line)}: this is not valid YAML; ${adviceOn(
      error.code,
      text
        .split('\n', line + 1)
        .slice(-2)
        .join(),
    )}`
    const at = text.slice(error.pos[0]).search(/\S/)
    if (at < 0 || !/^Missing closing|sufficiently indented/.test(error.message)) break
    text = text.slice(0, error.pos[0] + at) + ' '.repeat(16) + text.slice(error.pos[0] + at)
  }
  throw new ProjectError(refusal)
}

function adviceOn(code: string, lines: string): string {
  if (code === 'TAB_AS_INDENT') return 'indent with spaces, not tabs'
  return lines.includes('\xa0') ? 'replace its no-break spaces with spaces' : 'check its indentation and quotes'
}

/** The parser ends a block of text with a line end even if the file has none there. */
function withExactEnd(document: Document, text: string): Document {
  if (text.slice(text.lastIndexOf('\n') + 1).trim() === '') return document
  visit(document, {
    Scalar(_, node) {
      if (node.type?.startsWith('BLOCK') && node.range?.[1] === text.length)
        node.value = String(node.value).replace(/\n$/, '')
    },
  })
  return document
}

class Conversion {
  readonly #document: Document
  readonly #references: References
  readonly #placeOf: (node: Node | undefined) => string
  readonly #targets = new Map<Alias, Node | undefined>()
  readonly #nodes = new Map<string, Node>()
  readonly #resets: Path[] = []
  readonly #problems: { path: Path; message: string }[] = []
  #values = 0
  /** How many of the values around the current one have `!override`. */
  #overrides = 0

  constructor(document: Document, references: References, placeOfNode: (node: Node | undefined) => string) {
    this.#document = document
    this.#references = references
    this.#placeOf = placeOfNode
    const anchors = new Map<string, Node>()
    visit(document, {
      Alias: (_, alias) => void this.#targets.set(alias, anchors.get(alias.source)),
      Value: (_, node) => void anchors.set(node.anchor ?? '', node),
    })
  }

  result(): ComposeDocument {
    const content = this.#valueAt(this.#document.contents, [], 0) ?? {}
    const placeAt = (...path: Path): string => {
      const node = this.#nodes.get(path.join('\n'))
      return node === undefined && path.length > 0 ? placeAt(...path.slice(0, -1)) : this.#placeOf(node)
    }
    if (!isObject(content)) throw new ProjectError(`${placeAt()}: this is no compose file; begin it with services:`)
    return { content, placeAt, resets: this.#resets, problems: this.#problems }
  }

  /** Returns undefined for `!reset`. */
  #valueAt(written: unknown, path: Path, depth: number): unknown {
    const node = this.#resolved(written, depth)
    if (node === undefined) return null
    this.#remember(node, path)
    if (node.tag === '!reset' || node.tag === '!override') this.#resets.push(path)
    if (node.tag === '!reset' && this.#overrides > 0)
      this.#report(node, path, '!reset within !override is text for Compose; remove it')
    if (node.tag === '!reset') return undefined
    const step = node.tag === '!override' ? 1 : 0
    this.#overrides += step
    const value = this.#contentOf(node, path, depth)
    this.#overrides -= step
    return value
  }

  #contentOf(node: Node, path: Path, depth: number): unknown {
    if (isScalar(node)) return this.#textOf(node, path)
    if (!isSeq(node)) return this.#mappingOf(node as YAMLMap, path, depth + 1)
    const items = node.items.map((item, at) => this.#valueAt(item, [...path, `${at}`], depth + 1))
    return items.filter((item) => item !== undefined)
  }

  /** A mapping's own keys win over merged ones, and those of an earlier alias over those of a later one. */
  #mappingOf(map: YAMLMap, path: Path, depth: number): Json {
    const written = new Map<string, unknown>()
    for (const pair of map.items) {
      const key = this.#resolved(pair.key, depth)
      const name = isScalar(key) ? String(key.value) : ''
      if (!isScalar(key)) this.#report(key ?? map, path, 'a key is not text; put a value with braces in quotes')
      else if (written.has(name)) this.#report(key, [...path, name], 'this key is there twice; remove one')
      this.#remember(key ?? map, [...path, name])
      written.set(name, pair.value)
    }
    const merge = written.get('<<')
    written.delete('<<')
    const own = [...written].map(([name, value]) => [name, this.#valueAt(value, [...path, name], depth)])
    const sources = merge === undefined ? [] : [this.#valueAt(merge, path, depth) ?? []].flat()
    if (!sources.every(isObject)) this.#report(map, path, '<< needs mappings; give its anchor NAME: VALUE lines')
    const merged = sources.filter(isObject).reverse().flatMap(Object.entries)
    return Object.fromEntries([...merged, ...own.filter(([, value]) => value !== undefined)])
  }

  #remember(node: Node, path: Path): void {
    getOrInsert(this.#nodes, path.join('\n'), () => node)
  }

  #resolved(node: unknown, depth: number): Node | undefined {
    if (!isNode(node)) return undefined
    const target = isAlias(node) ? this.#targets.get(node) : node
    if (target === undefined)
      throw new ProjectError(`${this.#placeOf(node)}: an alias has no anchor above it; put a value with * in quotes`)
    if (++this.#values > 2 * VALUES_MAX || depth > DEPTH_MAX)
      throw new ProjectError(`${this.#placeOf(node)}: aliases are nested too deeply, or in themselves; use fewer`)
    return target
  }

  #textOf(node: Scalar, path: Path): string | null {
    const written = String(node.value ?? '')
    const refuse = (problem: string) => this.#report(node, path, problem)
    const standardTag = node.tag?.match(/^tag:yaml\.org,2002:(.*)/)?.[1]
    if (standardTag === 'null') return null
    if (standardTag !== undefined && standardTag !== 'str')
      refuse('samsa does not read this tag; write the value in quotes')
    if (written.includes('\ufffd')) refuse(NOT_UTF8)
    const text = node.type === 'PLAIN' && (node.tag ?? '!') === '!' ? plainScalar(written) : written
    if (text === undefined) refuse('Compose does not take this value as it is written; put it in quotes')
    const { lookUp } = this.#references
    const standIn = (name: string, reference: string) =>
      this.#references.standIn?.(name, reference, this.#placeOf(node))
    return text === null ? null : interpolated(text ?? written, { lookUp, standIn, refuse })
  }

  #report(node: Node, path: Path, problem: string): void {
    this.#problems.push({ path, message: `${this.#placeOf(node)}: ${problem}` })
  }
}
