/** The `secrets` of a file of services. It takes them out of values, and remembers where the project keeps each. */

import { pathFrom } from '../../../project/programs/found-program.ts'
import { readSecret, secretAt, secretSpans } from '../../../project/settings/secret-references.ts'
import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { getOrInsert } from '../../../world/maps.ts'

/** Such a run of letters and digits may be a key, whatever its setting is called. */
export const RANDOM = /(?<![a-z\d])(?=[a-z]*\d)[a-z\d]{20}/i

export class SecretTable {
  /** By the name in `{secret.NAME}`. */
  readonly references = new Map<string, string>()
  /** The settings whose secret is left out, because no reference leads to it. */
  readonly missing = new Set<string>()
  readonly #folder: string
  readonly #settings: readonly Setting[]
  readonly #placeholders = new Map<string, string>()

  /** References start at `folder`, and lead to one of `settings`. */
  constructor(folder: string, settings: readonly Setting[]) {
    this.#folder = folder
    this.#settings = settings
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
    const placeholder = getOrInsert(this.#placeholders, secret, () => {
      const referenceOf = ({ file, name }: Setting) => `${pathFrom(this.#folder, file)}#${name}`
      const source = this.#settings
        .filter(({ name, value }) => name === owner || secretSpans(name, value).length > 0)
        .find((each) => readSecret(referenceOf(each), this.#folder) === secret)
      if (source === undefined) return ''
      const plain = snakeCase(source.name)
      const name = this.references.has(plain) ? `${plain}_${this.references.size}` : plain
      this.references.set(name, referenceOf(source))
      return `{secret.${name}}`
    })
    if (placeholder === '') this.missing.add(owner)
    return placeholder
  }
}
