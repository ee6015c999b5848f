/** A named value that a program works with: a variable, a flag, a key of its configuration, or a constant. */

export interface Setting {
  readonly name: string
  /** Empty if the program reads it, but nothing sets it. It may be a secret. */
  readonly value: string
  /** Where the value is written. In a compose file, `#` and the service's name follow. */
  readonly file: string
  /** Known for YAML, JSON and properties. */
  readonly line?: number
  /** The variable or the `--flag` that is certain to replace it. Undefined if only an edit does. */
  readonly variable?: string | undefined
  /** Whether the program does not have the value unless it is passed. */
  readonly isPassed?: boolean
  /** Whether it is passed although the program's code does not seem to read it. */
  readonly isUnread?: boolean
  /** Whether the code passes it where a client takes its host. */
  readonly mayBeHost?: boolean
  /** Whether the variable takes a list as JSON. */
  readonly isJsonList?: boolean
  /** Whether its file has a list here. The items are joined with commas. */
  readonly isList?: boolean
  /** Its name with quotes around each key of the file that has a dot, if there is one. */
  readonly quotedName?: string
  /** The name of the list of objects to which it belongs. A variable for one field replaces the whole list. */
  readonly list?: string | undefined
  /** The variables to which its value refers without a default, and which nothing sets. */
  readonly unresolved?: readonly string[]
  /** Whether it wins over variables, as an option of the JVM does. */
  readonly beatsVariables?: boolean
  /** Whether it is of a profile or a file that the project does not seem to choose. It may be in effect all the same. */
  readonly isAlternative?: boolean
}

/** `kafka_topic_name` for `kafka.topicName`, so that one pattern fits every spelling. */
export function snakeCase(name: string): string {
  return name
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})|[\W_]+/g, '_')
    .replace(/^_|_$/g, '')
    .toLowerCase()
}

/** The files from which a program gets its settings. Paths are absolute. */
export interface ProgramFiles {
  /** Where it runs. */
  readonly folder: string
  /** Its code, including what it imports from the project. The entry comes first. */
  readonly sources: readonly string[]
  /** The text that names its libraries. */
  readonly manifest: string
  /** The folders whose files get into its jar, also those of the project's libraries. */
  readonly resources?: readonly string[]
}
