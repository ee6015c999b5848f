/**
 * Converts options between their spelling in source and their encoding in a descriptor. Options are fields of the messages
 * of descriptor.proto, and custom options extend these messages. So protobufjs converts them as messages in text format.
 */

import type protobuf from 'protobufjs'
import textformat from 'protobufjs/ext/textformat.js'
import { messageOf } from '../../../../../world/message-of.ts'
import { SchemaError } from '../../../json.ts'
import type { Option, OptionList, OptionTarget } from '../../../protobuf/schema.ts'
import { fullNameOf, type Symbols } from '../../../protobuf/symbols.ts'
import { withReadableText } from './literals.ts'
import { optionTypes } from './option-types.ts'

/** An option whose name is split into the names that the text format uses. */
interface Assignment {
  readonly path: readonly string[]
  readonly value: string
}

export class OptionCodec {
  readonly #symbols: Symbols<unknown>
  #root: protobuf.Root | undefined

  /** The symbols must be those of resolved files. */
  constructor(symbols: Symbols<unknown>) {
    this.#symbols = symbols
  }

  /** One spelling for all equivalent ones. Options that no file declares come last, and stay as they are. */
  canonical(options: OptionList | Uint8Array, target: OptionTarget, owner: string): OptionList {
    if (ArrayBuffer.isView(options)) return this.#decode(options, target, owner)
    const undeclared = options.filter(({ name }) => this.#pathOf(name, target, owner) === undefined)
    return [...this.#decode(this.encode(options, target, owner), target, owner), ...undeclared]
  }

  /** Leaves out the options that no file declares, because they have no number. Undefined if none remains. */
  encode(options: OptionList, target: OptionTarget, owner: string): Uint8Array | undefined {
    const assignments = options.flatMap(({ name, value }) => {
      const path = this.#pathOf(name, target, owner)
      return path === undefined ? [] : [{ path, value }]
    })
    if (assignments.length === 0) return undefined
    const type = this.#typeOf(target)
    return explained(owner, () => type.encode(textformat.fromText(type, formatAssignments(assignments))).finish())
  }

  #decode(bytes: Uint8Array | undefined, target: OptionTarget, owner: string): OptionList {
    if (bytes === undefined) return []
    const type = this.#typeOf(target)
    return explained(owner, () => optionsIn(withReadableText(textformat.toText(type, type.decode(bytes)))))
  }

  #pathOf(name: string, target: OptionTarget, owner: string): readonly string[] | undefined {
    const path = [...name.matchAll(/\(([^)]*)\)|\w+/g)].map(([part, extension]) => {
      if (extension === undefined) return part
      const fullName = fullNameOf(this.#symbols, extension, owner, ['extension'])
      return fullName && `[${fullName.slice(1)}]`
    })
    const [first] = path
    if (first === undefined || !path.every((part) => part !== undefined)) return undefined
    const isField = ({ name, protoName }: protobuf.Field) => (protoName ?? name) === first
    return first.startsWith('[') || this.#typeOf(target).fieldsArray.some(isField) ? path : undefined
  }

  #typeOf(target: OptionTarget): protobuf.Type {
    this.#root ??= optionTypes(this.#symbols)
    return this.#root.lookupType(`.google.protobuf.${target}Options`)
  }
}

/** Assignments to the parts of one message are joined, because the text format allows that message only once. */
function formatAssignments(assignments: readonly Assignment[]): string {
  const fields: string[] = []
  const nested = new Map<string, Assignment[]>()
  for (const { path, value } of assignments) {
    const [first = '', ...rest] = path
    if (rest.length === 0) fields.push(`${first}: ${value}`)
    else nested.getOrInsert(first, []).push({ path: rest, value })
  }
  return [...fields, ...[...nested].map(([name, inner]) => `${name} { ${formatAssignments(inner)} }`)].join(' ')
}

/** In the text format, each line that is not indented starts a field, except for a closing brace. */
function optionsIn(text: string): OptionList {
  return text.split(/\n(?=[^ }])/).flatMap((field): Option[] => {
    const [, name, value = ''] = /^([^ :]+):? (.*)$/s.exec(field) ?? []
    if (name === undefined) return []
    const lines = value.split('\n').map((line) => line.trim().replace(/^(\S+) \{$/, '$1: {'))
    return [{ name: name.replace(/^\[(.*)\]$/, '($1)'), value: lines.join(' ') }]
  })
}

function explained<T>(owner: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    const reason = messageOf(error).replace(/ \(line \d+\)$/, '')
    throw new SchemaError(`an option of ${owner.slice(1) || 'the file'} is invalid: ${reason}`)
  }
}
