/**
 * XML Schema 1.0 with `libxml2-wasm`, which checks schemas and validates messages. It runs in WebAssembly without access to files
 * or the network: `schemaLocation` finds only the schema's references, by their names.
 */

import {
  ParseOption,
  XmlBufferInputProvider,
  XmlDocument,
  XmlError,
  XmlLibError,
  XsdValidator,
  xmlCleanupInputProvider,
  xmlRegisterInputProvider,
} from 'libxml2-wasm'
import type { Dependency } from '../../formats/format.ts'
import { SchemaError } from '../../json.ts'

/** A schema to compile, and optionally a message to validate against it. */
export interface XmlCheck {
  readonly schema: string
  readonly dependencies: readonly Dependency[]
  readonly message?: string
}

/** Returns the problems of the message. @throws {SchemaError} if the schema is invalid. */
export function checkXml({ schema, dependencies, message }: XmlCheck): readonly string[] {
  return withValidator(schema, dependencies, (validator) => {
    try {
      if (message !== undefined) disposing(parse(message), (document) => validator.validate(document))
      return []
    } catch (error) {
      return problemsOf(error)
    }
  })
}

function withValidator<T>(schema: string, dependencies: readonly Dependency[], use: (validator: XsdValidator) => T): T {
  const files = Object.fromEntries(dependencies.map((each) => [each.name, Buffer.from(each.schema)]))
  xmlRegisterInputProvider(new XmlBufferInputProvider(Object.setPrototypeOf(files, null)))
  try {
    return disposing(parse(schema), (document) => disposing(XsdValidator.fromDoc(document), use))
  } catch (error) {
    throw new SchemaError(problemsOf(error).slice(0, 10).join('; '))
  } finally {
    xmlCleanupInputProvider()
  }
}

/** The text is already decoded, whatever encoding it declares. */
function parse(text: string): XmlDocument {
  return XmlDocument.fromString(text, { encoding: 'utf-8', option: ParseOption.XML_PARSE_NO_XXE })
}

function disposing<Resource extends { dispose(): void }, T>(resource: Resource, use: (resource: Resource) => T): T {
  try {
    return use(resource)
  } finally {
    resource.dispose()
  }
}

function problemsOf(error: unknown): readonly string[] {
  if (!(error instanceof XmlError)) throw error
  const details = error instanceof XmlLibError ? error.details : []
  return details.length === 0
    ? [error.message]
    : details.slice(0, 50).map(({ line, message }) => `line ${line}: ${message.trim()}`)
}
