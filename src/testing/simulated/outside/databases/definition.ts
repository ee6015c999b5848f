/** What a user writes to give a simulation a database, and what checks see of it. */

export interface PostgresDefinition {
  readonly kind: 'postgres'
  /** SQL statements that create the tables. They run once, and each run starts from a copy of the result. */
  readonly schema?: string
  /** Runs once, after `schema`, in real time and in a real process. It must connect to `url`. */
  readonly migrate?: (context: { readonly url: string }) => unknown
}

export interface PostgresView {
  /** Runs one read-only statement, and returns committed rows with the default types of the package pg. */
  query<Row = Record<string, unknown>>(sql: string, parameters?: readonly unknown[]): Row[]
}

export type DatabaseDefinition = PostgresDefinition

interface Views {
  readonly postgres: PostgresView
}

/** The kind of each database, by its name: `{ db: 'postgres' }`. */
export type DatabaseKinds = Readonly<Record<string, keyof Views>>

export type DatabaseDefinitions<Kinds extends DatabaseKinds = DatabaseKinds> = {
  readonly [Name in keyof Kinds]: { readonly kind: Kinds[Name] } & DatabaseDefinition
}

export type DatabaseViews<Kinds extends DatabaseKinds = DatabaseKinds> = {
  readonly [Name in keyof Kinds]: Views[Kinds[Name]]
}
