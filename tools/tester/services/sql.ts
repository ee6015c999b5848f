/** Spells the statements of one step. In them, `TABLE` and `VALUE` stand for its names, and `:id` for a variable of the handler. */

import type { Step } from './design.ts'

export const SCHEMA = 'shop'
const TEXT_VARIABLES = ['id', 'order']

export class Sql {
  /** The statements that create what the others need. */
  readonly schema: string[] = []
  readonly #step: Step

  constructor(step: Step) {
    this.#step = step
  }

  /** Creates the table, with a first row if there is one. */
  create(columns: string, row?: string): void {
    this.schema.push(`CREATE TABLE ${this.spell(`TABLE (${columns})`)}`)
    if (row !== undefined) this.schema.push(this.spell(`INSERT INTO TABLE VALUES (${row})`))
  }

  /** Returns the JavaScript that runs a statement as it is. */
  plain(statement: string): string {
    const { text, variables } = numbered(statement)
    const comment = this.#step.spelling.comment ?? ''
    return `db.query(${JSON.stringify(comment + this.spell(text))}, [${variables.join(', ')}])`
  }

  /** The same, but perhaps within a CTE or a function. Its `rowCount` is that of the statement. */
  write(statement: string): string {
    const { place, spelling } = this.#step
    if (spelling.within === 'cte') return this.plain(`WITH done AS (${statement} RETURNING 1) SELECT * FROM done`)
    if (spelling.within !== 'function') return this.plain(statement)
    const { text, variables } = numbered(statement)
    const name = `keep_${place}`
    const types = variables.map((variable) => (TEXT_VARIABLES.includes(variable) ? 'text' : 'bigint'))
    const body = this.spell(`${text} RETURNING 1`)
    this.schema.push(`CREATE FUNCTION ${name}(${types.join(', ')}) RETURNS SETOF int LANGUAGE sql AS $$ ${body} $$`)
    return this.plain(`SELECT * FROM ${name}(${variables.map((variable) => `:${variable}`).join(', ')})`)
  }

  spell(text: string): string {
    const { place, column, spelling } = this.#step
    const quoted = (name: string) => (spelling.isQuoted ? `"${name}"` : name)
    const table = (spelling.hasSchema ? [SCHEMA, place] : [place]).map(quoted).join('.')
    const named = text.replace(/\bTABLE\b/g, table).replace(/\bVALUE\b/g, quoted(column))
    return spelling.isLowerCase ? named.toLowerCase() : named
  }
}

function numbered(statement: string): { readonly text: string; readonly variables: readonly string[] } {
  const variables = [...new Set(statement.match(/(?<=:)\w+/g))]
  return { variables, text: statement.replace(/:(\w+)/g, (_, name: string) => `$${variables.indexOf(name) + 1}`) }
}
