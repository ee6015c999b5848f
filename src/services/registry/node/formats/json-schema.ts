/** JSON Schema with `ajv`, which validates schemas and messages. Evolution is in `src/services/registry/json-schema`. */

import { Ajv, type AnySchema, type ErrorObject, type Options, type ValidateFunction } from 'ajv'
import { Ajv2019 } from 'ajv/dist/2019.js'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { messageOf } from '../../../../world/message-of.ts'
import type { Dependency, SchemaFormat } from '../../formats/format.ts'
import { JsonSchema } from '../../formats/json-schema.ts'
import { parseJson, SchemaError } from '../../json.ts'
import { type Draft, draftOf } from '../../json-schema/references.ts'
import { compilePattern } from '../../json-schema/scalars.ts'

/** Unknown keywords and `format` are annotations. */
const options: Options = {
  strict: false,
  validateFormats: false,
  validateSchema: false,
  ownProperties: true,
  // In doubles, 19.99 is no multiple of 0.01.
  multipleOfPrecision: 6,
  logger: false,
  code: { regExp: Object.assign((pattern: string) => compilePattern(pattern), { code: 'compilePattern' }) },
}
const validators = { 7: Ajv, 2019: Ajv2019, 2020: Ajv2020 } as const
/** Meta-schemas are slow to compile. */
const metaValidators = new Map<Draft, ValidateFunction>()

export const jsonSchemaFormat: SchemaFormat = {
  read(schema, readOptions) {
    const parsed = new JsonSchema(schema, readOptions)
    if (readOptions.isNew) checkAgainstMetaSchema(parsed.text)
    return parsed
  },
  validate(message, schema, dependencies) {
    let value: unknown
    try {
      value = JSON.parse(message)
    } catch (error) {
      return [`the message is not JSON: ${messageOf(error)}`]
    }
    return problemsOf(value, schema, dependencies)
  },
}

/** ajv has no meta-schema for draft 4. */
function checkAgainstMetaSchema(schema: string): void {
  const draft = draftOf(parseJson(schema))
  if (draft === 4) return
  const validate = metaValidators.getOrInsertComputed(draft, () => compileMetaSchema(draft))
  if (!validate(JSON.parse(schema))) throw new SchemaError(describeErrors(validate.errors).slice(0, 10).join('; '))
}

function compileMetaSchema(draft: keyof typeof validators): ValidateFunction {
  const ajv = new validators[draft](options)
  // It takes quadratic time, and a repeated entry of `enum` or `required` does no harm.
  ajv.removeKeyword('uniqueItems')
  return ajv.getSchema(ajv.defaultMeta() as string) as ValidateFunction
}

function problemsOf(value: unknown, schema: string, dependencies: readonly Dependency[]): readonly string[] {
  const draft = draftOf(parseJson(schema))
  if (draft === 4) throw new SchemaError('messages cannot be validated against draft 4; use draft 6 or later')
  try {
    // A new instance each time, because versions of a schema share their `$id`.
    const ajv = new validators[draft](options)
    const base = JSON.parse(schema).$id ?? ''
    for (const each of dependencies) {
      ajv.addSchema(synchronous(each.schema), each.name)
      // ajv resolves a name against the `$id` of the schema that uses it.
      ajv.refs[ajv.opts.uriResolver.resolve(base, each.name)] ??= ajv.schemas[each.name]!
    }
    return ajv.validate(synchronous(schema), value) ? [] : describeErrors(ajv.errors)
  } catch (error) {
    throw new SchemaError(`the message cannot be validated: ${messageOf(error)}`)
  }
}

/** With its own keyword `$async`, ajv would return a promise that rejects. */
function synchronous(schema: string): AnySchema {
  const parsed: AnySchema = JSON.parse(schema)
  return typeof parsed === 'boolean' ? parsed : { ...parsed, $async: false }
}

function describeErrors(errors: readonly ErrorObject[] | null | undefined): readonly string[] {
  return (errors ?? []).map(({ instancePath, message, params }) => {
    const name = params['additionalProperty']
    return `#${instancePath} ${message}${name === undefined ? '' : ` (${name})`}`
  })
}
