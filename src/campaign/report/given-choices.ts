/** What a campaign says about the settings and faults that its user chose: what was applied, what was not, and what is not judged. */

import { counted } from '../../render/figures.ts'
import { escapeHtml } from '../../render/html.ts'
import type { Case } from '../../search/result.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { type LeftOut, leftOutBy } from '../../sim/swarm/given/left-out.ts'

type Given = Pick<ChaosReport, 'given'>

/** One sentence per line. None if the user chose nothing. */
export function givenLines({ given = {} }: Given): readonly string[] {
  const { settings = {}, notApplied = [], faults } = given
  const applied = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
  return [
    ...(applied.length === 0
      ? []
      : [`Every plan has ${counted(applied.length, 'given setting')}: ${applied.join(', ')}.`]),
    ...notApplied.map(({ names, because }) => `Not applied, because ${because}: ${names.join(', ')}.`),
    ...(faults === undefined ? [] : [`Only these faults: ${faults.join(', ')}.`]),
    ...leftOutBy(settings).map((each) => `Not judged: ${each.guarantee}. ${reasonOf(each)}`),
  ]
}

/** Undefined if the user chose nothing. */
export function givenJson({ given }: Given): object | undefined {
  if (given === undefined) return undefined
  const { settings = {}, notApplied = [], faults = null } = given
  const leftOut = leftOutBy(settings).map(({ guarantee, because, instead }) => ({ guarantee, because, instead }))
  return { settings, notApplied, faults, leftOut }
}

/** A skipped case for each guarantee that is left out. */
export function leftOutCases({ given }: Given): readonly Case[] {
  return leftOutBy(given?.settings ?? {}).map((each) => ({
    name: each.guarantee,
    outcome: 'skipped',
    message: reasonOf(each),
  }))
}

export function givenSection(report: Given): string {
  const items = givenLines(report).map((line) => `<li>${escapeHtml(line)}</li>`)
  return items.length === 0 ? '' : `<h2>Your settings and faults</h2><ul>${items.join('')}</ul>`
}

/** What a pass must add if guarantees were left out. */
export function leftOutClause({ given }: Given): string {
  const { length } = leftOutBy(given?.settings ?? {})
  return length === 0 ? '' : ` (your settings leave out ${counted(length, 'guarantee')})`
}

function reasonOf({ because, instead }: LeftOut): string {
  return `With ${because.join(', ')}, ${instead}.`
}
