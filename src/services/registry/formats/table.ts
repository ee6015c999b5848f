/** The formats that need no package. */

import { readAvro } from './avro.ts'
import type { SchemaFormats } from './format.ts'

const NO_PARSER = 'this registry was started without a parser for it'

export const coreFormats: SchemaFormats = {
  AVRO: { read: readAvro },
  JSON: NO_PARSER,
  PROTOBUF: NO_PARSER,
  XML: NO_PARSER,
}
