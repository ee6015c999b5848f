/**
 * A Protobuf file, in the shape and with the names of `FileDescriptorProto`. Source and descriptors are both read into it.
 * The oneofs that protoc invents for proto3's `optional` fields are left out.
 *
 * `Options` is how options are held: as in source, or in their binary encoding.
 */

/** An option as it is written in source: `name = value`. */
export interface Option {
  readonly name: string
  readonly value: string
}

export type OptionList = readonly Option[]

/** The declarations that have options. Each names a message of descriptor.proto, as in `FieldOptions`. */
export type OptionTarget = 'File' | 'Message' | 'Field' | 'Oneof' | 'Enum' | 'EnumValue' | 'Service' | 'Method'

export interface Declaration<Options = OptionList> {
  readonly name: string
  readonly options?: Options | undefined
}

export interface Field<Options = OptionList> extends Declaration<Options> {
  readonly number: number
  readonly label?: 'LABEL_OPTIONAL' | 'LABEL_REQUIRED' | 'LABEL_REPEATED'
  /** As in `TYPE_INT32`. It may be missing until `typeName` is resolved. */
  readonly type?: string | undefined
  /** Once resolved, a full name with a leading dot. The same holds for all other names of types. */
  readonly typeName?: string | undefined
  readonly extendee?: string | undefined
  readonly oneofIndex?: number | undefined
  readonly proto3Optional?: boolean | undefined
  /** These two are set only in a descriptor. In source they are options. */
  readonly defaultValue?: string | undefined
  readonly jsonName?: string | undefined
}

/** The end is exclusive in a message, and inclusive in an enum. */
export interface NumberRange {
  readonly start: number
  readonly end: number
}

export interface TypeDeclaration<Options = OptionList> extends Declaration<Options> {
  readonly reservedRange: readonly NumberRange[]
  readonly reservedName: readonly string[]
  /** As in `VISIBILITY_LOCAL`, since edition 2024. */
  readonly visibility?: string | undefined
}

export interface Message<Options = OptionList> extends TypeDeclaration<Options> {
  readonly field: readonly Field<Options>[]
  readonly oneofDecl: readonly Declaration<Options>[]
  /** Includes the entries of maps, and groups. Serializers refer to a message by its index in this list. */
  readonly nestedType: readonly Message<Options>[]
  readonly enumType: readonly Enum<Options>[]
  readonly extension: readonly Field<Options>[]
  readonly extensionRange: readonly NumberRange[]
}

export interface Enum<Options = OptionList> extends TypeDeclaration<Options> {
  readonly value: readonly (Declaration<Options> & { readonly number: number })[]
}

export interface Method<Options = OptionList> extends Declaration<Options> {
  readonly inputType: string
  readonly outputType: string
  readonly clientStreaming?: boolean | undefined
  readonly serverStreaming?: boolean | undefined
}

export interface Service<Options = OptionList> extends Declaration<Options> {
  readonly method: readonly Method<Options>[]
}

export interface ProtoFile<Options = OptionList> {
  /** `proto2`, `proto3` or `editions`. */
  readonly syntax: string
  /** As in `EDITION_2023`. */
  readonly edition?: string | undefined
  readonly package?: string | undefined
  readonly dependency: readonly string[]
  /** Indexes into `dependency`. */
  readonly publicDependency: readonly number[]
  readonly weakDependency: readonly number[]
  readonly optionDependency: readonly string[]
  readonly messageType: readonly Message<Options>[]
  readonly enumType: readonly Enum<Options>[]
  readonly extension: readonly Field<Options>[]
  readonly service: readonly Service<Options>[]
  readonly options?: Options | undefined
}

export const FIELD_NUMBER_MAX = 2 ** 29 - 1

/** Scopes are full names with a leading dot. That of a file without a package is empty. */
export function scopeOf(file: ProtoFile<unknown>): string {
  return file.package ? `.${file.package}` : ''
}

/** A field's type as source names it. */
export function typeText({ type = '', typeName }: Field<unknown>): string {
  return typeName ?? type.slice('TYPE_'.length).toLowerCase()
}

export function optionValue({ options }: Pick<Declaration, 'options'>, name: string): string | undefined {
  return options?.find((option) => option.name === name)?.value
}

export function isMapEntry(message: Message): boolean {
  return optionValue(message, 'map_entry') === 'true'
}

/** The label that source gives the field. It is empty in a oneof, and for most singular fields after proto2. */
export function labelText(field: Field<unknown>, syntax: string): string {
  if (field.label === 'LABEL_REPEATED') return 'repeated'
  if (field.label === 'LABEL_REQUIRED') return 'required'
  return field.proto3Optional || (syntax === 'proto2' && field.oneofIndex === undefined) ? 'optional' : ''
}

/** The name of a field in JSON, unless it has the option `json_name`. */
export function defaultJsonName(name: string): string {
  return name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase())
}

/** The name of the message that protoc declares for the entries of a map field. */
export function mapEntryName(fieldName: string): string {
  return `${defaultJsonName(`_${fieldName}`)}Entry`
}
