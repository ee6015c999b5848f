/**
 * Puts placeholders into the ids of samples that have none. Each id gets a number of its own in each pass, so equal ids stay equal,
 * different ones stay different, and the judge traces them as it does any `{n}`. Lines that share an id are events of one entity.
 */

import { FileError } from '../file-error.ts'
import type { SampleLine } from '../sample-lines.ts'
import { canBeId, formOf, type IdForm, isDistinctive } from './id-forms.ts'
import { type Leaf, replaceLeaves } from './leaves.ts'
import { isSameId, nounOf, nounsOf, ownIds, twinOf, withKeyParts, wordsOf } from './own-ids.ts'

export interface LineToRename {
  readonly line: SampleLine
  /** The names of its topic or route, and of its file. */
  readonly subject: string
  /** A request has no key. */
  readonly isRequest: boolean
}

export interface RenamedLine {
  readonly line: SampleLine
  /** The paths of the fields that have changed, and of the ids that have not. */
  readonly renamed: readonly string[]
  readonly kept: readonly string[]
}

interface Id {
  readonly index: number
  readonly form: IdForm
  readonly nouns: Set<string>
}

interface ReadLine extends LineToRename {
  readonly leaves: readonly Leaf[]
  readonly chosen: ReadonlySet<Leaf>
}

const IDS_MAX = 2000
const ID = /\{samsa:id:(\d+)\}/g
/** An id within a longer text, such as a URL. */
const WORD = /[\w-]+(?:[.+][\w-]+){0,4}@[\w-]+(?:\.[\w-]+)+|[\w-]+/g

/** `fields` replace samsa's own choice. Each is a path such as `value.order.id`, or its end. @throws {FileError} */
export function renameIds(given: readonly LineToRename[], fields?: readonly string[]): readonly RenamedLine[] {
  const leaves = leavesByLine(given)
  const lines = withSharedKeys(given.map((each) => readLine(each, leaves.get(each)!, fields)))
  const missing = fields?.find((field) => !lines.some(({ chosen }) => [...chosen].some((leaf) => isAt(leaf, field))))
  if (missing !== undefined)
    throw new FileError(`no sample has an id to rename in the field ${missing}; name one such as key or value.order.id`)
  const ids = idsOf(lines)
  const renamed = lines.map((line) => renamedLine(line, ids))
  const linked = withEntities(renamed.map(({ line }) => line))
  return renamed.map((each, at) => ({ ...each, line: linked[at]! }))
}

function leavesByLine(given: readonly LineToRename[]): ReadonlyMap<LineToRename, readonly Leaf[]> {
  const leavesOf = ({ line }: LineToRename) => {
    const leaves: Leaf[] = []
    replaceLeaves(line.template, (leaf) => {
      leaves.push(leaf)
      return leaf.text
    })
    return leaves
  }
  return new Map(
    [...Map.groupBy(given, ({ subject }) => subject).values()].flatMap((lines) => {
      const records = lines.map(leavesOf)
      return (lines[0]!.isRequest ? records : withKeyParts(records)).map((leaves, at) => [lines[at]!, leaves] as const)
    }),
  )
}

function readLine(given: LineToRename, leaves: readonly Leaf[], fields: readonly string[] | undefined): ReadLine {
  const sent = leaves.filter(({ path }) => !given.isRequest || path[0] !== 'key')
  if (fields === undefined) return { ...given, leaves, chosen: new Set(ownIds(sent, wordsOf(given.subject))) }
  const named = sent.filter((leaf) => canBeId(leaf.text) && fields.some((field) => isAt(leaf, field)))
  const key = named.find(isKey)
  const twin = key && twinOf(key, [...named, ...sent])
  return { ...given, leaves, chosen: new Set(twin === undefined ? named : [...named, twin]) }
}

/** A key that is renamed in one record of a sample is renamed in all, with the field that it repeats. */
function withSharedKeys(lines: readonly ReadLine[]): readonly ReadLine[] {
  const keyed = lines.map((line) => {
    const key = line.isRequest ? undefined : line.leaves.find(isKey)
    const leaf = key && (twinOf(key, [...line.chosen, ...line.leaves]) ?? key)
    return { line, leaf, lane: `${line.subject} ${key?.text}` }
  })
  const renamed = new Set(keyed.flatMap(({ line, leaf, lane }) => (leaf && line.chosen.has(leaf) ? lane : [])))
  return keyed.map(({ line, leaf, lane }) =>
    leaf && renamed.has(lane) ? { ...line, chosen: new Set([...line.chosen, leaf]) } : line,
  )
}

/** By their texts. A key such as `order-7` shares the number of the id 7 in its record. */
function idsOf(lines: readonly ReadLine[]): ReadonlyMap<string, Id> {
  const ids = new Map<string, Id>()
  const add = (leaf: Leaf, { subject, line }: ReadLine) => {
    const id = ids.getOrInsertComputed(leaf.text, () => ({
      index: ids.size,
      form: formOf(leaf.text),
      nouns: new Set<string>(),
    }))
    for (const noun of nounsOf(leaf, wordsOf(subject))) id.nouns.add(noun)
    if (ids.size > IDS_MAX) line.refuse(`the samples have more than ${IDS_MAX} ids to rename; keep fewer records`)
  }
  for (const line of lines) for (const leaf of line.chosen) if (!isKey(leaf)) add(leaf, line)
  for (const { leaves, chosen } of lines) {
    const key = leaves.find(isKey)
    if (key === undefined || ids.has(key.text) || twinOf(key, leaves) !== undefined) continue
    const inner = [...chosen].find(
      ({ text }) => key.text.endsWith(text) && /[-_:/#|.]$/.test(key.text.slice(0, -text.length)),
    )
    const id = inner && ids.get(inner.text)
    if (id) ids.set(key.text, { ...id, form: [key.text.slice(0, -inner.text.length) + id.form[0], id.form[1]] })
  }
  for (const line of lines) for (const leaf of line.chosen) if (isKey(leaf)) add(leaf, line)
  return ids
}

function renamedLine({ line, leaves, chosen, isRequest }: ReadLine, ids: ReadonlyMap<string, Id>): RenamedLine {
  const written = ({ index, form }: Id) => form.join(`{samsa:id:${index}}`)
  const textOf = (leaf: Leaf): string => {
    if ((isRequest && leaf.path[0] === 'key') || leaf.path.at(-1) === 'base64') return leaf.text
    const id = ids.get(leaf.text)
    if (id === undefined)
      return /^[\d.eE+-]*$/.test(leaf.text)
        ? leaf.text
        : leaf.text.replace(WORD, (word) => (ids.has(word) && isDistinctive(word) ? written(ids.get(word)!) : word))
    if (chosen.has(leaf) || isDistinctive(leaf.text) || isSameId(leaf, id.nouns)) return written(id)
    if (!isKey(leaf)) return leaf.text
    const twin = twinOf(leaf, [...chosen, ...leaves])
    return twin === undefined ? written(id) : textOf(twin)
  }
  const texts = leaves.map(textOf)
  const paths = (all: readonly Leaf[]) => all.flatMap(({ path }) => path.join('.') || [])
  let next = 0
  return {
    line: { ...line, template: replaceLeaves(line.template, () => texts[next++]!) },
    renamed: paths(leaves.filter(({ text }, at) => text !== texts[at])),
    kept: paths(leaves.filter((leaf, at) => leaf.text === texts[at] && (isKey(leaf) || nounOf(leaf) !== undefined))),
  }
}

/** The first id that the lines of an entity share becomes `{entity}`, and the first that only one line has becomes its `{n}`. */
function withEntities(lines: readonly SampleLine[]): readonly SampleLine[] {
  const idsByLine = lines.map(({ template }) => [...new Set([...template.matchAll(ID)].map(([, id]) => Number(id)))])
  const linesById = new Map<number, number[]>()
  for (const [at, ids] of idsByLine.entries()) for (const id of ids) linesById.getOrInsert(id, []).push(at)
  const entities = new Map<number, number>()
  for (const [first, sharing] of linesById) {
    if (sharing.length === 1 || entities.has(sharing[0]!)) continue
    const reached = new Set([first])
    for (const id of reached) {
      for (const at of linesById.get(id)!.filter((each) => !entities.has(each))) {
        entities.set(at, first)
        for (const other of idsByLine[at]!) reached.add(other)
      }
    }
  }
  return lines.map((line, at) => {
    const shared = entities.get(at)
    const own = idsByLine[at]!.find((id) => linesById.get(id)!.length === 1)
    return {
      ...line,
      template: line.template.replaceAll(`{samsa:id:${own}}`, '{n}').replaceAll(`{samsa:id:${shared}}`, '{entity}'),
      ids: idsByLine[at]!.filter((id) => id !== own && id !== shared),
      ...(shared !== undefined && { entityIndex: shared + 1 }),
    }
  })
}

function isKey({ path }: Leaf): boolean {
  return path.length === 1 && path[0] === 'key'
}

function isAt({ path }: Leaf, field: string): boolean {
  return `.${path.join('.')}`.endsWith(`.${field}`)
}
