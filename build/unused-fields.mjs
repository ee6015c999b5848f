/** An esbuild plugin for the lab. It drops the fields that no page reads, because a page only runs a given plan. */

import { readFileSync } from 'node:fs'
import ts from 'typescript'

/** By the declared type of a constant, or of the entries of a table. They describe it, or serve to generate and shrink plans. */
const UNUSED_FIELDS = {
  Invariant: ['source'],
  Mutant: ['story', 'source', 'fault', 'faultCount', 'topology', 'invariants'],
  FaultKind: ['summary', 'weight', 'draw', 'simpler'],
  Workload: ['summary', 'generate'],
  NamedState: ['description'],
  AnomalyDescription: ['source'],
  OracleAnomalyDescription: ['workloads'],
  Service: ['generate'],
}

export const withoutUnusedFields = {
  name: 'without-unused-fields',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]src[/\\](sim|workloads|broker[/\\]observe)[/\\].*\.ts$/ }, ({ path }) => ({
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
  if (initializer !== undefined && ts.isSatisfiesExpression(initializer)) {
    // `{ … } as const satisfies Readonly<Record<string, Entry>>`
    const entryType = initializer.type.typeArguments?.[0]?.typeArguments?.[1]
    const entries = initializer.expression.expression?.properties ?? []
    return entries.flatMap((entry) => unusedFieldsOf({ type: entryType, initializer: entry.initializer }))
  }
  const unused = UNUSED_FIELDS[type?.typeName?.text] ?? []
  return initializer?.properties?.filter(({ name }) => unused.includes(name?.text)) ?? []
}
