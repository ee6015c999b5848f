/** An esbuild plugin for the lab. It drops the fields of invariants and mutants that no page reads. */

import { readFileSync } from 'node:fs'
import ts from 'typescript'

/** By the declared type of a constant. They name its source, or say how to catch it. */
const UNUSED_FIELDS = {
  Invariant: ['source'],
  Mutant: ['source', 'fault', 'faultCount', 'topology', 'invariants'],
}

export const withoutUnusedFields = {
  name: 'without-unused-fields',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]sim[/\\](invariants|mutants)[/\\].*\.ts$/ }, ({ path }) => ({
      contents: withoutFields(path, readFileSync(path, 'utf8')),
      loader: 'ts',
    }))
  },
}

function withoutFields(path, text) {
  const { statements } = ts.createSourceFile(path, text, ts.ScriptTarget.Latest)
  const constants = statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => declarationList.declarations)
  return constants
    .flatMap(unusedFieldsOf)
    .reduceRight((rest, { pos, end }) => rest.slice(0, pos) + rest.slice(end).replace(/^,/, ''), text)
}

function unusedFieldsOf({ type, initializer }) {
  const unused = UNUSED_FIELDS[type?.typeName?.text] ?? []
  return initializer?.properties?.filter(({ name }) => unused.includes(name?.text)) ?? []
}
