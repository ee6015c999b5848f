/** Copies a Protobuf file and changes its declarations on the way. */

import {
  type Declaration,
  type Enum,
  type Field,
  type Message,
  type Method,
  type OptionTarget,
  type ProtoFile,
  scopeOf,
} from './schema.ts'

/** The hooks for fields, methods and messages run after their options have been converted. */
export interface Rewriter<From, To> {
  /** `owner` is the full name of the declaration. */
  options(options: From, target: OptionTarget, owner: string): To
  /** `scope` is the full name of the enclosing declaration. */
  field?(field: Field<To>, scope: string): Field<To>
  method?(method: Method<To>, scope: string): Method<To>
  message?(message: Message<To>, scope: string): Message<To>
}

export function rewritten<From, To>(file: ProtoFile<From>, rewriter: Rewriter<From, To>): ProtoFile<To> {
  const declared = <Item extends Declaration<From>>(item: Item, target: OptionTarget, scope: string) => ({
    ...item,
    options: item.options === undefined ? undefined : rewriter.options(item.options, target, `${scope}.${item.name}`),
  })
  const fields = (list: readonly Field<From>[], scope: string): Field<To>[] =>
    list.map((each) => declared(each, 'Field', scope)).map((each) => rewriter.field?.(each, scope) ?? each)
  const enums = (list: readonly Enum<From>[], scope: string): Enum<To>[] =>
    list.map((each) => ({
      ...declared(each, 'Enum', scope),
      value: each.value.map((value) => declared(value, 'EnumValue', scope)),
    }))
  const messages = (list: readonly Message<From>[], scope: string): Message<To>[] =>
    list.map((each) => {
      const inner = `${scope}.${each.name}`
      const message = {
        ...declared(each, 'Message', scope),
        field: fields(each.field, inner),
        oneofDecl: each.oneofDecl.map((oneof) => declared(oneof, 'Oneof', inner)),
        nestedType: messages(each.nestedType, inner),
        enumType: enums(each.enumType, inner),
        extension: fields(each.extension, inner),
      }
      return rewriter.message?.(message, scope) ?? message
    })
  const methods = (list: readonly Method<From>[], scope: string): Method<To>[] =>
    list.map((each) => declared(each, 'Method', scope)).map((each) => rewriter.method?.(each, scope) ?? each)
  const scope = scopeOf(file)
  return {
    ...file,
    options: file.options === undefined ? undefined : rewriter.options(file.options, 'File', scope),
    messageType: messages(file.messageType, scope),
    enumType: enums(file.enumType, scope),
    extension: fields(file.extension, scope),
    service: file.service.map((each) => ({
      ...declared(each, 'Service', scope),
      method: methods(each.method, `${scope}.${each.name}`),
    })),
  }
}
