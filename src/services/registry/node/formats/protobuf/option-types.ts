/** Declares to protobufjs the messages that hold options: those of descriptor.proto, their extensions, and what these use. */

import protobuf from 'protobufjs'
import { type Field, typeText } from '../../../protobuf/schema.ts'
import type { Symbols } from '../../../protobuf/symbols.ts'
import { descriptorTypes } from './descriptor.ts'

/** Under its rules, an option that is set to zero or false is still encoded. */
const edition = 'proto2'

/** Declaring takes longer than reading a typical schema, and most schemas need the same types. */
let latest: { readonly key: string; readonly root: protobuf.Root } | undefined

/** The symbols must be those of resolved files. */
export function optionTypes(symbols: Symbols<unknown>): protobuf.Root {
  const names = neededNames(symbols)
  const needed = new Map([...symbols].filter(([name]) => names.has(name)))
  const key = JSON.stringify([...needed].map(([name, { file: _, ...declaration }]) => [name, declaration]))
  if (latest?.key !== key) latest = { key, root: declared(needed).resolveAll().root }
  return latest.root
}

function declared(symbols: Symbols<unknown>): protobuf.Root {
  const root = descriptorTypes()
  const namespaces = new Map<string, protobuf.NamespaceBase>([['', root]])
  const extensions: (readonly [protobuf.NamespaceBase, Field<unknown>])[] = []
  for (const [fullName, symbol] of symbols) {
    const parent = namespaces.get(parentOf(fullName))
    if (parent === undefined) continue
    const name = fullName.slice(fullName.lastIndexOf('.') + 1)
    if (parent.get(name) === null) {
      if (symbol.kind === 'package') parent.define(name)
      else if (symbol.kind === 'extension') extensions.push([parent, symbol.field])
      else if (symbol.kind === 'enum')
        parent.addJSON({ [name]: { edition, values: byName(symbol.enum.value, ({ number }) => number) } })
      else parent.addJSON({ [name]: { edition, fields: byName(symbol.message.field, fieldJson) } })
    }
    const added = parent.get(name)
    if (added instanceof protobuf.Namespace) namespaces.set(fullName, added)
  }
  // Unrelated files may use the same number, and only the first can have it.
  const numbers = new Set<string>()
  for (const [parent, field] of extensions) {
    const number = `${field.extendee} ${field.number}`
    if (!numbers.has(number)) parent.addJSON({ [field.name]: { edition, ...fieldJson(field) } })
    numbers.add(number)
  }
  return root
}

function neededNames(symbols: Symbols<unknown>): ReadonlySet<string> {
  const needed = new Set([...symbols].filter(([, { kind }]) => kind === 'extension').map(([name]) => name))
  for (const name of needed) {
    const symbol = symbols.get(name)
    const fields = symbol?.kind === 'message' ? symbol.message.field : []
    for (const { typeName = '', extendee = '' } of symbol?.kind === 'extension' ? [symbol.field] : fields)
      needed.add(typeName).add(extendee)
    needed.add(parentOf(name))
  }
  return needed
}

function parentOf(fullName: string): string {
  return fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))
}

function byName<Item extends { readonly name: string }, T>(items: readonly Item[], jsonOf: (item: Item) => T) {
  return Object.fromEntries(items.map((item) => [item.name, jsonOf(item)]))
}

function fieldJson(field: Field<unknown>): protobuf.IField {
  return {
    id: field.number,
    type: typeText(field),
    ...(field.label === 'LABEL_REPEATED' ? { rule: 'repeated' } : {}),
    ...(field.extendee === undefined ? {} : { extend: field.extendee }),
  }
}
