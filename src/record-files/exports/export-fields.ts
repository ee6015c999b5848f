/**
 * Finds the parts of a record among the fields of an exported JSON object. Names are compared without their case, `_` and `-`.
 * An unknown field is dropped only if it cannot hold a part of the record, and does not look as if it changed the meaning of one.
 */

import { FileError } from '../file-error.ts'
import { type JsonMember, jsonMembers } from '../json-members.ts'
import type { Reading } from './formats.ts'
import { jsonRecords } from './json-records.ts'

const PARTS = {
  topic: ['topic', 'topicname'],
  partition: ['partition', 'partitionid'],
  offset: ['offset'],
  timestamp: ['timestamp', 'ts'],
  key: ['key'],
  value: ['value', 'payload', 'content', 'message'],
  headers: ['headers'],
}
type Part = keyof typeof PARTS

/** These only describe a record. */
const DESCRIPTIVE =
  /^((serialized)?(key|value|headers)?(size|length|schema|schemaid|schematype|subject|serde|format|deserializeproperties)|tstype|timestamptype|broker|leaderepoch|highwatermark|checksum|compression|compressiontype|istransactional|confluentindex)$/
/** These report that a key or value is incomplete, unless they are empty. */
const DEFECT = /^(exceededfields|(key|value|payload)(decoding)?error|(is)?truncated|exceptions)$/
const SUSPECT = /key|value|header|payload|body|encod|base64|hex|binary|bytes|raw|trunc|error|null|tombstone/
const EMPTY = /^(null|false|""|\[\s*\]|\{\s*\})$/
const INTEGER = /^"?-?\d+(\.0)?"?$/
const DEPTH_MAX = 4

export class ExportFields {
  readonly members: readonly JsonMember[]
  readonly #reading: Reading
  readonly #parts = new Map<Part, JsonMember>()

  /** @throws {FileError} */
  constructor(json: string, reading: Reading) {
    this.#reading = reading
    this.members = membersOf(json).filter(({ name }) => !reading.ignores(name))
    for (const part of Object.keys(PARTS) as Part[]) this.#find(part)
    const used = new Set(this.#parts.values())
    for (const member of this.members) if (!used.has(member)) this.#checkUnused(member)
  }

  /** The JSON text of a part. */
  part(part: Part): string | undefined {
    return this.#parts.get(part)?.source
  }

  /** The name under which the file has a part. */
  nameOf(part: Part): string | undefined {
    return this.#parts.get(part)?.name
  }

  has(...names: readonly string[]): boolean {
    return this.members.some(({ name }) => names.includes(name))
  }

  #find(part: Part): void {
    const chosen = part === 'key' || part === 'value' || part === 'headers' ? this.#reading.option(part) : undefined
    const [found, other] = this.members.filter(({ name }) =>
      chosen === undefined ? PARTS[part].includes(plain(name)) : name === chosen,
    )
    if (found === undefined) return
    // Kafdrop always writes a key. Without one, `message` may be a field of a value.
    const mayBeValue = plain(found.name) === 'message' && !this.#parts.has('key') && this.#reading.name === 'auto'
    if (chosen === undefined && mayBeValue) return
    if (other?.name === found.name) throw new FileError(`it has the field ${quoted(found.name)} twice`)
    if (other !== undefined && other.source !== found.source)
      throw this.#reading.doubt(`both ${quoted(found.name)} and ${quoted(other.name)} may be its ${part}`, {
        [`ignore=${other.name}`]: `to take ${quoted(found.name)}`,
        [`ignore=${found.name}`]: `to take ${quoted(other.name)}`,
      })
    this.#parts.set(part, found)
  }

  #checkUnused({ name, source }: JsonMember): void {
    const word = plain(name)
    const namesEncoding = /(serde|format)$/.test(word) && /base64|hex|binary|bytes/i.test(source)
    if (namesEncoding && this.#reading.option('encoding') === undefined)
      throw this.#reading.doubt(`its ${quoted(name)} says that the text stands for bytes`, {
        'encoding=base64': 'if all keys and values are base64',
        'encoding=text': 'to send the text',
      })
    if (EMPTY.test(source) || DESCRIPTIVE.test(word) || (word === 'metadata' && isFormatMetadata(source))) return
    if (DEFECT.test(word)) {
      if (source.startsWith('{') && membersOf(source).every((each) => EMPTY.test(each.source))) return
      throw new FileError(
        /^(key|payload)_error$/.test(name)
          ? 'kcat could not decode this record; export it again with the right -s and -r'
          : `its ${quoted(name)} says that the export has cut or could not decode it; export it with samsa consume --format json`,
      )
    }
    const twin = (Object.keys(PARTS) as Part[]).find((part) => PARTS[part].includes(word))
    if (twin !== undefined && this.part(twin) === source) return
    const mayBeHeaders = /^[[{]/.test(source) || (source.startsWith('"') && this.#reading.name === 'auto')
    const missing = [
      ...((this.part('value') ?? 'null') === 'null' ? ['value'] : []),
      ...(this.part('key') === undefined ? ['key'] : []),
      ...(this.part('headers') === undefined && mayBeHeaders ? ['headers'] : []),
    ]
    if (missing.length === 0 && !SUSPECT.test(word)) return
    const shown = name.slice(0, 100)
    throw this.#reading.doubt(`it has the unknown field ${quoted(name)}`, {
      ...Object.fromEntries(missing.map((part) => [`${part}=${shown}`, `if it has the ${part}`])),
      [`ignore=${shown}`]: 'to drop it (the format values sends whole objects)',
    })
  }
}

/** Whether a JSON text says where in a topic it was. */
export function isExported(json: string): boolean {
  if (!/"offset"/i.test(json)) return false
  const members = membersOf(json)
  const has = (part: Part, form = /./) =>
    members.some(({ name, source }) => PARTS[part].includes(plain(name)) && form.test(source))
  return has('offset', INTEGER) && (has('partition', INTEGER) || (has('topic') && has('key')))
}

/** Whether a JSON text that is no export may still be meant as a record, and not as a value. */
export function mayBeRecord(json: string): boolean {
  if (!/key"|offset"/i.test(json)) return false
  const words = membersOf(json).map(({ name }) => plain(name))
  const has = (part: Part) => words.some((word) => PARTS[part].includes(word))
  if (words.some((word) => /^kafka(received)?offset$/.test(word))) return true
  return has('value') && (has('key') || (has('offset') && (has('topic') || has('partition'))))
}

/** The field of an object that holds exported records at some depth, as in the response of an API. */
export function fieldWithRecords(json: string, depth = 0): string | undefined {
  if (depth === DEPTH_MAX || !/offset|"records"/i.test(json)) return undefined
  const members = membersOf(json)
  const isPlaced = members.some(({ name }) => plain(name) === 'partition')
  const holdsRecords = ({ name, source }: JsonMember) => {
    if (!source.startsWith('[') && !source.startsWith('{')) return false
    if (source.startsWith('{') && isPlaced && mayBeRecord(source)) return true
    const [first = ''] = source.startsWith('[') ? elementsOf(source) : [source]
    const hasValue = membersOf(first).some((each) => PARTS.value.includes(plain(each.name)))
    // One record in a field is rather a part of a value, such as a dead letter.
    const isList = source.startsWith('[') && (isExported(first) || (name === 'records' && members.length === 1))
    return (isList && hasValue) || fieldWithRecords(first, depth + 1) !== undefined
  }
  return members.find(holdsRecords)?.name
}

/** Empty unless the JSON text is an object. */
export function membersOf(json: string): readonly JsonMember[] {
  return json.startsWith('{') ? jsonMembers(json) : []
}

/** The JSON text of a member of an object. */
export function memberOf(json: string | undefined, name: string): string | undefined {
  return membersOf(json ?? '').find((member) => member.name === name)?.source
}

/** The JSON texts in an array. */
export function elementsOf(json: string): readonly string[] {
  return jsonRecords(json, false) ?? []
}

export function quoted(name: string): string {
  return `\`${name.slice(0, 100)}\``
}

function isFormatMetadata(json: string): boolean {
  return json.startsWith('{') && membersOf(json).every(({ name }) => /^(key|value)metadata$/.test(plain(name)))
}

function plain(name: string): string {
  return name.toLowerCase().replace(/[_-]/g, '')
}
