/** Annotations of GitHub Actions. Source: GitHub's documentation, "Workflow commands for GitHub Actions". */

export interface Annotation {
  readonly level: 'error' | 'warning'
  readonly title: string
  readonly lines: readonly string[]
  /** GitHub takes the path from the root of the repository. */
  readonly at?: { readonly file: string; readonly line: number } | undefined
}

/** GitHub shows only this many errors of one step. */
const ERRORS_MAX = 10

/** Returns the workflow commands, to be printed on standard output. */
export function annotationCommands(annotations: readonly Annotation[]): readonly string[] {
  const errors = annotations.filter(({ level }) => level === 'error')
  const lines = errors.length > ERRORS_MAX ? errors.splice(ERRORS_MAX - 1).map(({ title }) => title) : []
  if (lines.length > 0) errors.push({ level: 'error', title: `${lines.length} more failures`, lines })
  return [...errors, ...annotations.filter(({ level }) => level === 'warning')].map(commandOf)
}

function commandOf({ level, title, lines, at }: Annotation): string {
  const property = (text: string) => text.replace(/[%\r\n:,]/g, encodeURIComponent)
  const place = at === undefined ? '' : `file=${property(at.file)},line=${at.line},`
  return `::${level} ${place}title=${property(`samsa: ${title}`)}::${lines.join('\n').replace(/[%\r\n]/g, encodeURIComponent)}`
}
