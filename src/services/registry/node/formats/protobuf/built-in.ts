/**
 * The files that ship with serializers, which import them without a reference. Their types have fields here only if options
 * use them; otherwise the name is all that a schema needs.
 */

import protobuf from 'protobufjs'
import type { ProtoFile } from '../../../protobuf/schema.ts'
import { descriptorTypes } from './descriptor.ts'
import { readSource } from './source.ts'

/** Its options carry the tags that rules act on. Confluent's registry knows them even without the import. */
export const META_FILE = 'confluent/meta.proto'

const messages = (...names: string[]) => names.map((name) => `message ${name} {}`).join(' ')
const enums = (...names: string[]) => names.map((name) => `enum ${name} { UNKNOWN = 0; }`).join(' ')
const wrappers = {
  Double: 'double',
  Float: 'float',
  Int64: 'int64',
  UInt64: 'uint64',
  Int32: 'int32',
  UInt32: 'uint32',
}
const metaOptions = { File: 'file', Message: 'message', Field: 'field', Enum: 'enum', EnumValue: 'enum_value' }

const declarations: Readonly<Record<string, string>> = {
  'google/protobuf/any.proto': 'message Any { string type_url = 1; bytes value = 2; }',
  'google/protobuf/api.proto': messages('Api', 'Method', 'Mixin'),
  'google/protobuf/descriptor.proto': namesIn(descriptorTypes().define('google.protobuf')),
  'google/protobuf/duration.proto': 'message Duration { int64 seconds = 1; int32 nanos = 2; }',
  'google/protobuf/empty.proto': messages('Empty'),
  'google/protobuf/field_mask.proto': 'message FieldMask { repeated string paths = 1; }',
  'google/protobuf/source_context.proto': messages('SourceContext'),
  'google/protobuf/struct.proto': `
    message Struct { map<string, Value> fields = 1; }
    message ListValue { repeated Value values = 1; }
    enum NullValue { NULL_VALUE = 0; }
    message Value {
      NullValue null_value = 1; double number_value = 2; string string_value = 3;
      bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6;
    }`,
  'google/protobuf/timestamp.proto': 'message Timestamp { int64 seconds = 1; int32 nanos = 2; }',
  'google/protobuf/type.proto': `${messages('Type', 'Enum', 'EnumValue', 'Option')} ${enums('Syntax')}
    message Field { ${enums('Kind', 'Cardinality')} }`,
  'google/protobuf/wrappers.proto': Object.entries({ ...wrappers, Bool: 'bool', String: 'string', Bytes: 'bytes' })
    .map(([name, type]) => `message ${name}Value { ${type} value = 1; }`)
    .join(' '),
  'google/type/calendar_period.proto': enums('CalendarPeriod'),
  'google/type/color.proto': messages('Color'),
  'google/type/date.proto': messages('Date'),
  'google/type/datetime.proto': messages('DateTime', 'TimeZone'),
  'google/type/dayofweek.proto': enums('DayOfWeek'),
  'google/type/decimal.proto': messages('Decimal'),
  'google/type/expr.proto': messages('Expr'),
  'google/type/fraction.proto': messages('Fraction'),
  'google/type/interval.proto': messages('Interval'),
  'google/type/latlng.proto': messages('LatLng'),
  'google/type/localized_text.proto': messages('LocalizedText'),
  'google/type/money.proto': messages('Money'),
  'google/type/month.proto': enums('Month'),
  'google/type/phone_number.proto': `message PhoneNumber { ${messages('ShortCode')} }`,
  'google/type/postal_address.proto': messages('PostalAddress'),
  'google/type/quaternion.proto': messages('Quaternion'),
  'google/type/timeofday.proto': messages('TimeOfDay'),
  'confluent/type/decimal.proto': messages('Decimal'),
  'confluent/type/variant.proto': messages('Variant'),
  [META_FILE]: `
    import "google/protobuf/descriptor.proto";
    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
    ${Object.entries(metaOptions)
      .map(([target, prefix]) => `extend google.protobuf.${target}Options { Meta ${prefix}_meta = 1088; }`)
      .join(' ')}`,
}

const parsed = new Map<string, ProtoFile>()

/** Serializers register no file in these folders. */
export function isBuiltIn(path: string): boolean {
  return /^(google\/(protobuf|type)|confluent)\//.test(path)
}

/** Undefined if the registry does not know the file. */
export function builtInFile(importedPath: string): ProtoFile | undefined {
  // Older serializers have Confluent's types in this folder.
  const path = importedPath.replace(/^confluent\/types\//, 'confluent/type/')
  if (!Object.hasOwn(declarations, path)) return undefined
  const name = path.split('/').slice(0, -1).join('.')
  const file = parsed.get(path) ?? readSource(`syntax = "proto3"; package ${name}; ${declarations[path]}`)
  parsed.set(path, file)
  return file
}

function namesIn({ nestedArray }: protobuf.NamespaceBase): string {
  return nestedArray
    .map((each) => (each instanceof protobuf.Type ? `message ${each.name} { ${namesIn(each)} }` : enums(each.name)))
    .join(' ')
}
