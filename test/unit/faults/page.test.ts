/** The tables of `docs/testing/faults.md` are generated from the catalogue. */

import { test } from 'vitest'
import { catalogue, kindsIn } from '../../../src/faults/catalogue.ts'
import type { Field, Fields } from '../../../src/faults/field.ts'
import { expectParts, markdownTable } from '../../support/page-parts.ts'

const code = (value: unknown) => `\`${value}\``

function fieldText([name, field]: [string, Field]): string {
  const head = code(field.default === undefined ? `${name}${field.isOptional ? '?' : ''}` : `${name}=${field.default}`)
  if (field.enum !== undefined) return `${head} (${field.enum.join(', ')})`
  return field.maximum === undefined ? head : `${head} (${field.minimum} to ${field.maximum})`
}

const fieldsText = (fields: Fields) => Object.entries(fields).map(fieldText).join(', ')

function faults(): string {
  const rows = Object.entries(catalogue).map(([kind, { summary, details = '', fields, targets, modes }]) => [
    code(kind),
    fieldsText(fields),
    targets.join(', '),
    Object.keys(modes).join(', '),
    `${summary[0]!.toUpperCase()}${summary.slice(1)}. ${details}`.trim(),
  ])
  return markdownTable(['kind', 'fields', 'target', 'modes', 'what happens'], rows)
}

function placement(): string {
  const rows = (['cluster', 'command'] as const).flatMap((mode) =>
    kindsIn(mode).map((kind) => {
      const { modes, fields, brokersMin } = catalogue[kind]
      const refused = Object.entries(fields).flatMap(([name, { simulatedOnly, enum: values }]) =>
        simulatedOnly === undefined ? [] : `no ${code(simulatedOnly === values ? name : `${name}: ${simulatedOnly}`)}`,
      )
      const limits = [...(brokersMin === undefined ? [] : [`at least ${brokersMin} brokers`]), ...refused]
      return [mode, code(kind), fieldsText(modes[mode]!), limits.join('; ')]
    }),
  )
  return markdownTable(['mode', 'kind', 'further fields', 'limits'], rows)
}

test('the reference page lists every fault', () => expectParts('testing/faults.md', { faults, placement }))
