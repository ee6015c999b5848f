/**
 * Apache Kafka's responses, in `apache/TABLE.txt`. A paragraph is a state. A line has a request and the error for each of the
 * table's senders, or one error if all get the same.
 */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Cell, Result, Table } from './table.ts'

export function recordingPath(tableName: string): string {
  return fileURLToPath(new URL(`apache/${tableName}.txt`, import.meta.url))
}

export function paragraphOf(state: string, results: readonly Result[]): string {
  const lines = [...new Set(results.map(({ request }) => request))].map((request) => {
    const errors = results.filter((result) => result.request === request).map(({ error }) => error)
    return `${request}: ${new Set(errors).size === 1 ? errors[0] : errors.join(' ')}\n`
  })
  return `# ${state}\n${lines.join('')}`
}

/** Returns a function that looks up the error of a cell. */
export function recordingOf<Client>({ name, senders }: Table<Client>, state: string): (cell: Cell) => string {
  const lines = readFileSync(recordingPath(name), 'utf8').split(/\r?\n/)
  const start = lines.indexOf(`# ${state}`)
  const paragraph = lines.slice(start, lines.indexOf('', start))
  return ({ request, sender }) => {
    const errors = paragraph
      .find((line) => line.startsWith(`${request}: `))
      ?.split(': ')[1]
      ?.split(' ')
    if (errors === undefined) throw new Error(`${request} in state "${state}" is not recorded`)
    return errors[errors.length === 1 ? 0 : Object.keys(senders).indexOf(sender)]!
  }
}
