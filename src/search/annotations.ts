/** A result as annotations of GitHub Actions. Source: GitHub's documentation, "Workflow commands for GitHub Actions". */

import { printable } from '../render/printable.ts'
import { isAllowed, isProblem, type Remark, type SearchResult } from './result.ts'

/** GitHub shows only this many errors of one step. */
const ERRORS_MAX = 10

/** Returns the workflow commands, to be printed on standard output. */
export function annotationLines({ cases, notices = [] }: SearchResult): readonly string[] {
  const errors = remarksOf(cases.filter((each) => !isAllowed(each)))
  const lines = errors.length > ERRORS_MAX ? errors.splice(ERRORS_MAX - 1).map(({ title }) => title) : []
  if (lines.length > 0) errors.push({ title: `${lines.length} more failures`, lines })
  const warnings = [...remarksOf(cases.filter(isAllowed)), ...notices]
  return [...errors.map((each) => commandOf('error', each)), ...warnings.map((each) => commandOf('warning', each))]
}

function remarksOf(cases: SearchResult['cases']): Remark[] {
  return cases
    .filter(isProblem)
    .flatMap(({ name, message, lines = [message], annotation = { title: name, lines } }) => annotation ?? [])
}

function commandOf(level: 'error' | 'warning', { title, lines, at }: Remark): string {
  const property = (text: string) => text.replace(/[%\r\n:,]/g, encodeURIComponent)
  const place = at === undefined ? '' : `file=${property(at.file)},line=${at.line},`
  const text = lines.join('\n').replace(/[%\r\n]/g, encodeURIComponent)
  return printable(`::${level} ${place}title=${property(`samsa: ${title}`)}::${text}`)
}
