/** The `secrets` of a file of services. It takes them out of values, and remembers where the project keeps each. */

import { ProjectError } from '../../../project/project-error.ts'
import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { unlessThrown } from '../../../world/caught.ts'
import { pathFrom } from '../../programs/found-program.ts'
import { SecretReader, secretAt, secretSpans } from '../../programs/settings/secret-references.ts'

/** Such a run of letters and digits may be a key, whatever its setting is called. */
export const RANDOM = /(?<![a-z\d])(?=[a-z]*\d)[a-z\d]{20}/i

export class SecretTable {
  /** By the name in `{secret.NAME}`. */
  readonly references = new Map<string, string>()
  /** The settings whose secret is left out, because no reference leads to it. */
  readonly missing = new Set<string>()
  readonly #folder: string
  readonly #reader: SecretReader
  readonly #byName: ReadonlyMap<string, readonly Setting[]>
  readonly #withSecrets: readonly Setting[]
  #bySecret: ReadonlyMap<string | undefined, readonly Setting[]> | undefined
  readonly #placeholders = new Map<string, string>()

  /** References start at `folder`, and lead to one of `settings`. */
  constructor(folder: string, settings: readonly Setting[]) {
    this.#folder = folder
    this.#reader = new SecretReader(folder)
    this.#byName = Map.groupBy(settings, ({ name }) => name)
    this.#withSecrets = settings.filter(({ name, value }) => secretSpans(name, value).length > 0)
  }

  /** The value with a placeholder for each secret. */
  without(name: string, value: string): string {
    const spans = secretSpans(name, value)
    if (spans.length === 0) return RANDOM.test(value) && !value.includes('{') ? this.#placeholder(name, value) : value
    return spans.reduceRight(
      (text, span) => text.slice(0, span[0]) + this.#placeholder(name, secretAt(value, span)) + text.slice(span[1]),
      value,
    )
  }

  #placeholder(owner: string, secret: string): string {
    secrets.add(secret)
    const placeholder = this.#placeholders.getOrInsertComputed(secret, () => {
      this.#bySecret ??= Map.groupBy(this.#withSecrets, (each) => this.#secretOf(each))
      const source =
        this.#bySecret.get(secret)?.[0] ?? this.#byName.get(owner)?.find((each) => this.#secretOf(each) === secret)
      if (source === undefined) return ''
      const plain = snakeCase(source.name)
      const name = this.references.has(plain) ? `${plain}_${this.references.size}` : plain
      this.references.set(name, this.#referenceOf(source))
      return `{secret.${name}}`
    })
    if (placeholder === '') this.missing.add(owner)
    return placeholder
  }

  #referenceOf({ file, name }: Setting): string {
    return `${pathFrom(this.#folder, file)}#${name}`
  }

  /** Undefined if a test could not read it from there either. */
  #secretOf(setting: Setting): string | undefined {
    return unlessThrown(ProjectError, () => this.#reader.read(this.#referenceOf(setting)))
  }
}
