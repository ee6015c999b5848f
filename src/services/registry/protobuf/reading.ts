/**
 * Whether one Protobuf schema can read the data of another, by the rules of Confluent's registry. Messages are matched by
 * name, and fields by number. Enums, services, extensions and reserved numbers are not compared.
 */

import {
  type Field,
  isMapEntry,
  labelText,
  type Message,
  type OptionList,
  optionValue,
  type ProtoFile,
  scopeOf,
  typeText,
} from './schema.ts'
import type { Symbols } from './symbols.ts'

/** A resolved file, with the names that it and its imports declare. */
export interface LinkedFile {
  readonly file: ProtoFile
  readonly symbols: Symbols<OptionList>
}

/** The types of a group can read each other's values. */
const SCALAR_GROUPS = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['float'],
  ['double'],
  ['string', 'bytes'],
]

/** A message with its full name and its file. */
interface Located {
  readonly name: string
  readonly message: Message
  readonly file: ProtoFile
}

export function readingProblems(reader: LinkedFile, writer: LinkedFile): readonly string[] {
  return new Comparison(reader, writer).problems()
}

class Comparison {
  readonly #reader: LinkedFile
  readonly #writer: LinkedFile
  readonly #problems: string[] = []
  /** Each pair is compared once, in the order in which it was found. So neither cycles nor long chains need the stack. */
  readonly #pairs = new Map<string, readonly [read: Located, written: Located]>()

  constructor(reader: LinkedFile, writer: LinkedFile) {
    this.#reader = reader
    this.#writer = writer
  }

  problems(): readonly string[] {
    const read = this.#reader.file
    const written = this.#writer.file
    if (scopeOf(read) !== scopeOf(written))
      return [`the writer's package is "${written.package ?? ''}", but the reader's is "${read.package ?? ''}"`]
    this.#matchMessages(written.messageType, scopeOf(read), scopeOf(written))
    for (const [reader, writer] of this.#pairs.values()) {
      this.#compareFields(reader, writer)
      this.#compareOneofs(reader, writer)
      this.#matchMessages(writer.message.nestedType, reader.name, writer.name)
    }
    return this.#problems
  }

  #matchMessages(written: readonly Message[], readerScope: string, writerScope: string): void {
    for (const { name } of written.filter((each) => !isMapEntry(each))) {
      const reader = located(this.#reader, `${readerScope}.${name}`)
      const writer = located(this.#writer, `${writerScope}.${name}`)
      // A message that has moved to an imported file has no index in this one.
      const hasMoved = writer?.file === this.#writer.file && reader?.file !== this.#reader.file
      if (reader !== undefined && writer !== undefined && !hasMoved) this.#enqueue(reader, writer)
      else this.#problems.push(`${`${writerScope}.${name}`.slice(1)}: the reader lacks this message of the writer`)
    }
  }

  #enqueue(reader: Located, writer: Located): void {
    this.#pairs.set(`${reader.name} ${writer.name}`, [reader, writer])
  }

  #compareFields(reader: Located, writer: Located): void {
    const read = byNumber(reader.message)
    const written = byNumber(writer.message)
    for (const field of reader.message.field) {
      const before = written.get(field.number)
      if (before === undefined) {
        if (isRequired(field)) this.#report(reader, field, 'the reader requires it, but the writer lacks it')
      } else if (!this.#canRead(field, before)) {
        const was = describeField(this.#writer, before)
        const is = describeField(this.#reader, field)
        this.#report(reader, field, `the writer's type is ${was}, but the reader's is ${is}`)
      } else {
        const was = labelText(before, writer.file.syntax)
        const is = labelText(field, reader.file.syntax)
        if (isNumeric(field) && was !== is && was !== '' && is !== '')
          this.#report(reader, field, `it is ${was} for the writer, but ${is} for the reader`)
      }
    }
    for (const field of writer.message.field) {
      if (isRequired(field) && !read.has(field.number))
        this.#report(writer, field, 'the writer requires it, but the reader lacks it')
    }
  }

  #canRead(read: Field, written: Field): boolean {
    const reader = located(this.#reader, read.typeName)
    const writer = located(this.#writer, written.typeName)
    if (reader === undefined || writer === undefined) return scalarGroup(read) === scalarGroup(written)
    if (read.type !== written.type || isMapEntry(reader.message) !== isMapEntry(writer.message)) return false
    if (!isMapEntry(reader.message) && localName(reader) !== localName(writer)) return false
    this.#enqueue(reader, writer)
    return true
  }

  #compareOneofs(reader: Located, writer: Located): void {
    const read = byNumber(reader.message)
    const written = byNumber(writer.message)
    // A oneof may disappear, but only together with all its fields.
    const names = new Set(reader.message.oneofDecl.map(({ name }) => name))
    const surviving = new Set(writer.message.field.filter(({ number }) => read.has(number)).map((f) => f.oneofIndex))
    for (const field of writer.message.field) {
      const oneof = writer.message.oneofDecl[field.oneofIndex ?? -1]
      if (oneof !== undefined && !read.has(field.number) && (names.has(oneof.name) || surviving.has(field.oneofIndex)))
        this.#report(writer, field, `the reader lacks this field of the writer's oneof ${oneof.name}`)
    }
    const firstOfOneof = new Map<number, Field>()
    for (const field of reader.message.field) {
      const before = written.get(field.number)
      if (field.oneofIndex === undefined || before === undefined) continue
      const first = firstOfOneof.get(field.oneofIndex)
      if (first === undefined) firstOfOneof.set(field.oneofIndex, before)
      else if (before.oneofIndex === undefined || before.oneofIndex !== first.oneofIndex) {
        const oneof = reader.message.oneofDecl[field.oneofIndex]?.name
        const problem = `the writer can set it together with ${first.name}, but the reader's oneof ${oneof} keeps only one`
        this.#report(reader, field, problem)
      }
    }
  }

  #report({ name }: Located, field: Field, problem: string): void {
    this.#problems.push(`${name.slice(1)}.${field.name} (field ${field.number}): ${problem}`)
  }
}

function located({ symbols }: LinkedFile, name = ''): Located | undefined {
  const symbol = symbols.get(name)
  return symbol?.kind === 'message' ? { name, message: symbol.message, file: symbol.file } : undefined
}

function localName({ name, file }: Located): string {
  return name.slice(scopeOf(file).length)
}

function describeField(linked: LinkedFile, field: Field): string {
  const entry = located(linked, field.typeName)?.message
  const plain = (each: Field) => typeText(each).replace(/^\./, '')
  if (entry !== undefined && isMapEntry(entry)) return `map<${entry.field.map(plain).join(', ')}>`
  return field.type === 'TYPE_GROUP' ? `group ${plain(field)}` : plain(field)
}

function byNumber({ field }: Message): ReadonlyMap<number, Field> {
  return new Map(field.map((each) => [each.number, each]))
}

/** Undefined for a message. */
function scalarGroup(field: Field): readonly string[] | undefined {
  const type = field.type === 'TYPE_ENUM' ? 'enum' : typeText(field)
  return SCALAR_GROUPS.find((group) => group.includes(type))
}

function isNumeric(field: Field): boolean {
  return scalarGroup(field)?.includes('string') === false
}

function isRequired(field: Field): boolean {
  return field.label === 'LABEL_REQUIRED' || /\bLEGACY_REQUIRED\b/.test(optionValue(field, 'features') ?? '')
}
