/** The tables of `docs/testing/faults.md` are generated from the catalogue. */

import { expect, test } from 'vitest'
import { catalogue, kindsIn } from '../../../src/faults/catalogue.ts'
import { applicationEntries } from '../../../src/faults/entries/application.ts'
import { diskEntries } from '../../../src/faults/entries/disk.ts'
import { leaderEntries } from '../../../src/faults/entries/leader.ts'
import { messageEntries } from '../../../src/faults/entries/message.ts'
import { networkEntries } from '../../../src/faults/entries/network.ts'
import { operatorEntries } from '../../../src/faults/entries/operator.ts'
import { processEntries } from '../../../src/faults/entries/process.ts'
import type { Entry } from '../../../src/faults/entry.ts'
import type { Field, Fields } from '../../../src/faults/field.ts'
import { expectParts, markdownTable } from '../../support/page-parts.ts'

const sections = {
  'Crashes, pauses and clocks': processEntries,
  'Leader changes': leaderEntries,
  'Network partitions and connections': networkEntries,
  'Lost, late and failing requests': messageEntries,
  'Disk failures': diskEntries,
  'Actions of an operator': operatorEntries,
  'HTTP calls and databases': applicationEntries,
}

const code = (value: unknown) => `\`${value}\``

function fieldText([name, field]: [string, Field]): string {
  const head = code(field.default === undefined ? `${name}${field.isOptional ? '?' : ''}` : `${name}=${field.default}`)
  if (field.enum !== undefined) return `${head} (${field.enum.join(', ')})`
  return field.maximum === undefined ? head : `${head} (${field.minimum} to ${field.maximum})`
}

const fieldsText = (fields: Fields) => Object.entries(fields).map(fieldText).join(', ')

function faults(): string {
  expect(Object.values(sections).flatMap(Object.keys)).toEqual(Object.keys(catalogue))
  return Object.entries(sections)
    .map(([heading, entries]) => `\n### ${heading}\n${tableOf(entries)}`)
    .join('')
}

function tableOf(entries: Readonly<Record<string, Entry>>): string {
  const rows = Object.entries(entries).map(([kind, { summary, details = '', fields, targets, modes }]) => [
    code(kind),
    `${summary[0]!.toUpperCase()}${summary.slice(1)}. ${details}`.trim(),
    fieldsText(fields),
    targets.join(', '),
    Object.keys(modes).join(', '),
  ])
  return markdownTable(['kind', 'what happens', 'fields', 'target', 'modes'], rows)
}

function placement(): string {
  const places = (['cluster', 'command'] as const).flatMap((mode) =>
    kindsIn(mode).map((kind) => {
      const { modes, fields, brokersMin } = catalogue[kind]
      const refused = Object.entries(fields).flatMap(([name, { simulatedOnly, enum: values }]) =>
        simulatedOnly === undefined ? [] : `no ${code(simulatedOnly === values ? name : `${name}: ${simulatedOnly}`)}`,
      )
      const limits = [...(brokersMin === undefined ? [] : [`at least ${brokersMin} brokers`]), ...refused]
      return { mode, kind, cells: [fieldsText(modes[mode]!), limits.join('; ')] }
    }),
  )
  // Kinds with the same fields and limits share a row.
  const rows = [...Map.groupBy(places, ({ mode, cells }) => [mode, ...cells].join('|')).values()].map((alike) => [
    alike[0]!.mode,
    alike.map(({ kind }) => code(kind)).join(', '),
    ...alike[0]!.cells,
  ])
  return markdownTable(['mode', 'kinds', 'further fields', 'limits'], rows)
}

test('the reference page lists every fault', () => expectParts('testing/faults.md', { faults, placement }))
