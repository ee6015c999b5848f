/**
 * Compares the registry's verdicts on JSON Schemas with Confluent's test cases.
 *
 * The arguments are the files `json-schema-provider/src/test/resources/diff-*.json` of Confluent's repository. A
 * verdict may differ only if there is a counterexample: a message that the old schema allows and the new one rejects.
 * Takes seconds.
 */

import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { jsonSchemaFormat } from '../../src/services/registry/node/formats/json-schema.ts'
import { print, program, skip } from '../runner/program.ts'

interface Example {
  readonly description: string
  readonly original_schema: { readonly required?: readonly string[] }
  readonly update_schema: object
  readonly compatible: boolean
}

const { args: files } = program('json-schema', 'Compares verdicts on JSON Schemas with those of Confluent’s registry.')
  .argument('[files...]', 'diff-schema-examples.json and the like')
  .parse()
if (files.length === 0)
  skip('Confluent’s test cases are needed: give the diff-*.json files of its repository as arguments.')

const read = (schema: object) =>
  jsonSchemaFormat.read(JSON.stringify(schema), { dependencies: [], isNew: true, isNormalised: false })
const allows = (schema: object, message: string) =>
  jsonSchemaFormat.validate!(message, JSON.stringify(schema), []).length === 0

for (const file of files) {
  // Some of the files have trailing commas.
  const examples: Example[] = JSON.parse(readFileSync(file, 'utf8').replace(/,(\s*[}\]])/g, '$1'))
  const different = examples.filter(
    (each) => (read(each.update_schema).problemsReading!(read(each.original_schema)).length === 0) !== each.compatible,
  )
  print(`${basename(file)}: ${examples.length - different.length} of ${examples.length} verdicts are the same`)
  for (const { description, original_schema: old, update_schema: next, compatible } of different) {
    const message = JSON.stringify(Object.fromEntries((old.required ?? []).map((name) => [name, ''])))
    const isRefuted = compatible && allows(old, message) && !allows(next, message)
    print(
      `  ${description}: ${isRefuted ? `refused here, because only the old schema allows ${message}` : 'UNEXPLAINED'}`,
    )
    if (!isRefuted) process.exitCode = 1
  }
}
