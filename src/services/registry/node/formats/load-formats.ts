/** Loads the schema formats whose optional packages are installed. */

import { systemCodeOf } from '../../../../real/system-errors.ts'
import type { SchemaFormat, SchemaFormats } from '../../formats/format.ts'
import { coreFormats } from '../../formats/table.ts'
import { loadXmlFormat } from './xml.ts'

export const INSTALL_LINE = 'npm install ajv libxml2-wasm protobufjs'

export async function loadFormats(): Promise<SchemaFormats> {
  return {
    ...coreFormats,
    JSON: await import('./json-schema.ts').then(({ jsonSchemaFormat }) => jsonSchemaFormat, ifMissing),
    PROTOBUF: await import('./protobuf/format.ts').then(({ protobufFormat }) => protobufFormat, ifMissing),
    XML: await loadXmlFormat().catch(ifMissing),
  }
}

function ifMissing(error: unknown): SchemaFormat | string {
  const code = systemCodeOf(error)
  if (code !== 'ERR_MODULE_NOT_FOUND' && code !== 'MODULE_NOT_FOUND') throw error
  return `the registry needs a package for it; restart it after: ${INSTALL_LINE}`
}
