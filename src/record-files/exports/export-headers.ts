/**
 * The headers of a record in a JSON export, in their order and with their repeats. They have one of these forms:
 *
 *     {NAME: VALUE or [VALUE,…],…}    [NAME,VALUE,…]    [[NAME,VALUE],…]    [{NAME: VALUE or [BYTE,…]},…]
 *     [{"key" or "name": NAME, "value" or "stringValue": VALUE},…]
 */

import { FileError } from '../file-error.ts'
import { fromByteList, stringIn } from './export-content.ts'
import { elementsOf, membersOf, quoted } from './export-fields.ts'

/** JSON texts. */
export type HeaderPair = readonly [name: string, value: string]

const FORM = 'export the records with samsa consume --format json or kcat -J'

/** `isKcat` says that a flat list is surely of names and values. @throws {FileError} */
export function headerPairs(source: string, isKcat: boolean): readonly HeaderPair[] {
  if (source === 'null' || source === '""') return []
  if (source.startsWith('{')) return membersOf(source).flatMap((each) => repeated(each.name, each.source))
  if (!source.startsWith('[')) throw new FileError(`its headers are neither a list nor an object; ${FORM}`)
  const elements = elementsOf(source)
  if (elements.every((each) => /^[[{]/.test(each))) return elements.map(pairIn)
  if (!isKcat && elements.every((each) => /^"[^=:]+[=:]/.test(each)))
    throw new FileError(`its headers have a name and a value in one text, which may be split in several ways; ${FORM}`)
  if (elements.length % 2 === 1) throw new FileError('one of its headers has a name and no value; complete it')
  return elements.flatMap((name, at) => (at % 2 === 0 ? [[name, elements[at + 1]!] as const] : []))
}

function repeated(name: string, source: string): readonly HeaderPair[] {
  const values = source.startsWith('[') ? elementsOf(source) : [source]
  if (
    source.startsWith('[') &&
    (values.length === 0 || !values.every((each) => /^("|null|\{"type":"Buffer")/.test(each)))
  )
    throw new FileError(`the list in its header ${quoted(name)} may be bytes, JSON or several values; ${FORM}`)
  return values.map((value) => [JSON.stringify(name), value])
}

function pairIn(header: string): HeaderPair {
  if (header.startsWith('[')) {
    const [name, value, ...others] = elementsOf(header)
    if (name !== undefined && value !== undefined && others.length === 0) return [name, value]
    throw new FileError('one of its headers is not a name and a value; correct it')
  }
  const members = membersOf(header)
  const name = members.find((each) => /^(key|name)$/i.test(each.name) && stringIn(each.source) !== undefined)
  if (name === undefined && members.length === 1) {
    const { name: only, source } = members[0]!
    return [JSON.stringify(only), source.startsWith('[') ? fromByteList(source) : source]
  }
  const values = members.filter((each) => /^(string_?)?value$/i.test(each.name))
  const value = values.find(({ source }) => source !== 'null') ?? values[0]
  const unknown = members.find((each) => each !== name && each !== value && each.source !== 'null')
  if (unknown !== undefined)
    throw new FileError(`one of its headers has the unknown field ${quoted(unknown.name)}; ${FORM}`)
  if (name === undefined) throw new FileError('one of its headers has no name; complete it')
  return [name.source, value?.source ?? 'null']
}
