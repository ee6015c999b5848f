/**
 * The variables to which a compose file refers: those of the shell, and then those of env files. If `.env` is missing, its example
 * gives only those that would otherwise have no value.
 */

import { secrets } from '../../real/secrets/secrets.ts'
import { addComposeEnv } from '../env-files/compose-env.ts'
import { envFileOrExample } from '../env-files/env-file.ts'
import { ProjectError } from '../project-error.ts'
import { isFile, portablePath } from '../project-files.ts'
import type { References } from './documents.ts'

interface Source {
  readonly values: ReadonlyMap<string, string>
  /** Its name in a note on a value from here, which the project's own files do not show. */
  readonly title?: string
  readonly isExample?: boolean
  readonly keepsReferences?: boolean
}

export class ProjectVariables {
  /** The names that were taken from the shell or from an example, by the title of their source. The names without any value have ''. */
  readonly origins: Map<string, Set<string>>
  /** The first that has a variable wins. */
  readonly #sources: readonly Source[]

  constructor(sources: readonly Source[], origins = new Map<string, Set<string>>()) {
    this.#sources = sources
    this.origins = origins
  }

  readonly references: References = {
    lookUp: (name) => this.#find(name, false),
    standIn: (name, written, place) => {
      const value = this.#find(name, true)
      // What follows a dollar sign without a brace may be the rest of a password.
      if (value === undefined && written !== '')
        this.#note('', written.startsWith('${') ? name : `a name after $ (${place})`)
      return value
    },
  }

  /** For a name that a service lists without a value. */
  inherited(name: string): string | undefined {
    return this.#find(name, false) ?? this.#find(name, true)
  }

  /** With a value that wins over all others. */
  with(name: string, value: string): ProjectVariables {
    return new ProjectVariables([{ values: new Map([[name, value]]) }, ...this.#sources], this.origins)
  }

  /** The file may be missing. @throws {ProjectError} */
  withDefaultFile(path: string): ProjectVariables {
    const found = envFileOrExample(path)
    if (found === undefined) return this
    if (found === path) return this.#withSource([path], {})
    try {
      return this.#withSource([found], { title: portablePath(found), isExample: true })
    } catch (error) {
      // Compose does not read an example, so it need not be valid. A variable that is then missing is reported.
      if (error instanceof ProjectError) return this
      throw error
    }
  }

  /** A later file wins. `place` is what names them. @throws {ProjectError} */
  withFiles(paths: readonly string[], place: string): ProjectVariables {
    const missing = paths.find((path) => !isFile(path))
    if (missing === undefined) return this.#withSource(paths, {})
    throw new ProjectError(`${place}: the env file ${portablePath(missing)} is missing; create it`)
  }

  /** Whether a variable that nothing sets stays a reference, `${NAME}`. Then no example stands in for it. */
  get keepsReferences(): boolean {
    return this.#sources.some(({ keepsReferences }) => keepsReferences)
  }

  #withSource(paths: readonly string[], about: Omit<Source, 'values'>): ProjectVariables {
    const values = new Map<string, string>()
    const standIn = (name: string) => (this.keepsReferences ? `\${${name}}` : undefined)
    for (const path of paths) addComposeEnv(path, values, { outer: this.references.lookUp, standIn })
    secrets.learnSettings(Object.fromEntries(values))
    return new ProjectVariables([...this.#sources, { values, ...about }], this.origins)
  }

  #find(name: string, inExamples: boolean): string | undefined {
    if (inExamples && this.keepsReferences) return `\${${name}}`
    const source = this.#sources.find(({ values, isExample = false }) => isExample === inExamples && values.has(name))
    const value = source?.values.get(name)
    if (source?.title === undefined) return value
    secrets.learnSettings({ [name]: value })
    this.#note(source.title, name)
    return value
  }

  #note(title: string, name: string): void {
    this.origins.set(title, (this.origins.get(title) ?? new Set<string>()).add(name))
  }
}
