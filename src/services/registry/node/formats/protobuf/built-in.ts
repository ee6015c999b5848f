/**
 * The files that ship with serializers, which import them without a reference. Types that describe APIs and schemas
 * have only their names here, because messages do not hold them.
 */

import protobuf from 'protobufjs'
import type { ProtoFile } from '../../../protobuf/schema.ts'
import { descriptorTypes } from './descriptor.ts'
import { readSource } from './source.ts'

/** Its options carry the tags that rules act on. Confluent's registry knows them even without the import. */
export const META_FILE = 'confluent/meta.proto'

const messages = (...names: string[]) => names.map((name) => `message ${name} {}`).join(' ')
const enums = (...names: string[]) => names.map((name) => `enum ${name} { UNKNOWN = 0; }`).join(' ')
/** Numbers the fields from 1. */
const fields = (...typesAndNames: string[]) => typesAndNames.map((each, index) => `${each} = ${index + 1};`).join(' ')
const strings = (names: string) => fields(...names.split(' ').map((name) => `string ${name}`))
const numbered = (name: string, prefix: string, values: string) =>
  `enum ${name} { ${prefix}_UNSPECIFIED = 0; ${fields(...values.split(' '))} }`
const DATE = ['int32 year', 'int32 month', 'int32 day']
const TIME = ['int32 hours', 'int32 minutes', 'int32 seconds', 'int32 nanos']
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
      oneof kind {
        NullValue null_value = 1; double number_value = 2; string string_value = 3;
        bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6;
      }
    }`,
  'google/protobuf/timestamp.proto': 'message Timestamp { int64 seconds = 1; int32 nanos = 2; }',
  'google/protobuf/type.proto': `${messages('Type', 'Enum', 'EnumValue', 'Option')} ${enums('Syntax')}
    message Field { ${enums('Kind', 'Cardinality')} }`,
  'google/protobuf/wrappers.proto': Object.entries({ ...wrappers, Bool: 'bool', String: 'string', Bytes: 'bytes' })
    .map(([name, type]) => `message ${name}Value { ${type} value = 1; }`)
    .join(' '),
  'google/type/calendar_period.proto': numbered(
    'CalendarPeriod',
    'CALENDAR_PERIOD',
    'DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
  ),
  'google/type/color.proto': `import "google/protobuf/wrappers.proto";
    message Color { ${fields('float red', 'float green', 'float blue', 'google.protobuf.FloatValue alpha')} }`,
  'google/type/date.proto': `message Date { ${fields(...DATE)} }`,
  'google/type/datetime.proto': `import "google/protobuf/duration.proto";
    message DateTime {
      ${fields(...DATE, ...TIME)}
      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
    }
    message TimeZone { ${strings('id version')} }`,
  'google/type/dayofweek.proto': numbered(
    'DayOfWeek',
    'DAY_OF_WEEK',
    'MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
  ),
  'google/type/decimal.proto': `message Decimal { ${strings('value')} }`,
  'google/type/expr.proto': `message Expr { ${strings('expression title description location')} }`,
  'google/type/fraction.proto': `message Fraction { ${fields('int64 numerator', 'int64 denominator')} }`,
  'google/type/interval.proto': `import "google/protobuf/timestamp.proto";
    message Interval { ${fields('google.protobuf.Timestamp start_time', 'google.protobuf.Timestamp end_time')} }`,
  'google/type/latlng.proto': `message LatLng { ${fields('double latitude', 'double longitude')} }`,
  'google/type/localized_text.proto': `message LocalizedText { ${strings('text language_code')} }`,
  'google/type/money.proto': `message Money { ${fields('string currency_code', 'int64 units', 'int32 nanos')} }`,
  'google/type/month.proto': numbered(
    'Month',
    'MONTH',
    'JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
  ),
  'google/type/phone_number.proto': `
    message PhoneNumber {
      message ShortCode { ${strings('region_code number')} }
      oneof kind { string e164_number = 1; ShortCode short_code = 2; }
      string extension = 3;
    }`,
  'google/type/postal_address.proto': `
    message PostalAddress {
      int32 revision = 1; string region_code = 2; string language_code = 3; string postal_code = 4; string sorting_code = 5;
      string administrative_area = 6; string locality = 7; string sublocality = 8; repeated string address_lines = 9;
      repeated string recipients = 10; string organization = 11;
    }`,
  'google/type/quaternion.proto': `message Quaternion { ${fields('double x', 'double y', 'double z', 'double w')} }`,
  'google/type/timeofday.proto': `message TimeOfDay { ${fields(...TIME)} }`,
  'confluent/type/decimal.proto': `message Decimal { ${fields('bytes value', 'uint32 precision', 'int32 scale')} }`,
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
  return parsed.getOrInsertComputed(path, () => readSource(`syntax = "proto3"; package ${name}; ${declarations[path]}`))
}

function namesIn({ nestedArray }: protobuf.NamespaceBase): string {
  return nestedArray
    .map((each) => (each instanceof protobuf.Type ? `message ${each.name} { ${namesIn(each)} }` : enums(each.name)))
    .join(' ')
}
