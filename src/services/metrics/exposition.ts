/** Writes metrics in Prometheus's text format, version 0.0.4. */

import type { Family } from './family.ts'

export const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** Whose rules for the JMX exporter the names follow. */
export const NAMINGS = ['strimzi', 'confluent'] as const

export type Naming = (typeof NAMINGS)[number]

/** A piece takes well under a millisecond to write. */
const PIECE_LENGTH = 65_536

/** Yields the text in pieces. A family without samples is left out. */
export function* exposition<Reading>(
  families: readonly Family<Reading>[],
  reading: Reading,
  naming: Naming,
): Generator<string, void> {
  let text = ''
  for (const family of families) {
    const name = naming === 'confluent' ? (family.confluentName ?? family.name) : family.name
    const type = family.type === 'counter' && !name.endsWith('_total') ? 'untyped' : family.type
    let header = `# HELP ${name} ${family.help}\n# TYPE ${name} ${type}\n`
    for (const [labels, value, suffix = ''] of family.samples(reading)) {
      if (value === undefined) continue
      text += `${header}${name}${suffix}${labels} ${value}\n`
      header = ''
      if (text.length < PIECE_LENGTH) continue
      yield text
      text = ''
    }
  }
  yield text
}
