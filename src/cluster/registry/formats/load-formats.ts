/** Loads the schema formats whose optional packages are installed. */

import type { SchemaFormat, SchemaFormats } from '../../../registry/formats/format.ts'
import { coreFormats } from '../../../registry/formats/table.ts'

export const INSTALL_LINE = 'npm install ajv libxml2-wasm protobufjs'

export async function loadFormats(): Promise<SchemaFormats> {
  return {
    ...coreFormats,
    JSON: await import('./json-schema.ts').then(({ jsonSchemaFormat }) => jsonSchemaFormat, ifMissing),
    PROTOBUF: await import('./protobuf.ts').then(({ protobufFormat }) => protobufFormat, ifMissing),
    XML: await import('./xml.ts').then(({ xmlFormat }) => xmlFormat, ifMissing),
  }
}

function ifMissing(error: unknown): SchemaFormat | string {
  if (!(error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND')) throw error
  return `the registry needs a package for it; restart it after: ${INSTALL_LINE}`
}
