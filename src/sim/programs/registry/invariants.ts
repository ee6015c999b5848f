/** A model of the registry, which checks the responses that users receive from any instance. */

import { getOrInsert } from '../../../world/maps.ts'
import { CheckFailed } from '../check-failed.ts'
import { mayFollow, schemaWords, subjects } from './schemas.ts'
import { SCHEMA_TOPIC } from './writers-are-fenced.ts'

export const ONE_SCHEMA_PER_ID = 'no id means two schemas'
export const ONLY_COMPATIBLE = 'no incompatible schema is accepted'
export const REGISTRATIONS_STAY = 'acknowledged registrations stay'
export const CONSECUTIVE_VERSIONS = 'versions are consecutive'
export const REGISTRY_ANSWERS = 'the registry answers'

export interface Registration {
  readonly subject: string
  readonly id: number
  readonly schema: string
}

export interface ListedVersion extends Registration {
  readonly version: number
}

/**
 * Each method throws `CheckFailed` if the response contradicts an earlier one. Users never delete the subjects of `schemas.ts`.
 * For other subjects, only the ids and the versions of `renewed` are checked.
 */
export class RegistryModel {
  readonly #schemaOfId = new Map<number, string>()
  readonly #firstSubjectOfId = new Map<number, string>()
  readonly #versions = new Map(subjects.map((subject) => [subject, new Map<number, string>()]))
  readonly #registrations: Registration[] = []
  /** The subjects that got a new version after their first was deleted. */
  readonly renewed = new Set<string>()

  /** The registrations that must not be lost, oldest first. */
  get registrations(): readonly Registration[] {
    return this.#registrations
  }

  /** The registration of that schema, if one was acknowledged or listed. */
  find(subject: string, schema: string): Registration | undefined {
    return this.#registrations.find((each) => each.subject === subject && each.schema === schema)
  }

  /** The last id that the schema was given. */
  idOf(schema: string): number | undefined {
    return [...this.#schemaOfId].findLast(([, known]) => known === schema)?.[0]
  }

  onId(id: number, schema: string): void {
    const known = getOrInsert(this.#schemaOfId, id, () => schema)
    if (known !== schema) {
      const meant = `${schemaWords(known)} in ${this.#firstSubjectOfId.get(id) ?? 'a look-up'}`
      const message = `id ${id} meant ${meant} and now means ${schemaWords(schema)}`
      throw new CheckFailed(ONE_SCHEMA_PER_ID, message, { partition: `${SCHEMA_TOPIC}-0` })
    }
  }

  onRegistered({ subject, id, schema }: Registration): void {
    if (!this.#schemaOfId.has(id)) this.#firstSubjectOfId.set(id, subject)
    this.onId(id, schema)
    if (!this.#versions.has(subject)) return
    const known = this.find(subject, schema)
    if (known === undefined) this.#registrations.push({ subject, id, schema })
    else if (known.id !== id) this.onLost(known, `now has id ${id}`)
  }

  onLost({ subject, id, schema }: Registration, how: string): never {
    throw new CheckFailed(REGISTRATIONS_STAY, `${schemaWords(schema)}, registered in ${subject} with id ${id}, ${how}`)
  }

  /** A listing may be out of date. */
  onListed(listed: ListedVersion): void {
    this.onRegistered(listed)
    const { subject, version, schema } = listed
    const versions = this.#versions.get(subject)
    for (const [number, other] of versions ?? []) {
      if (number === version && other !== schema) {
        this.onLost(this.find(subject, other)!, `was replaced as version ${version} by ${schemaWords(schema)}`)
      } else if (number < version && !mayFollow(subject, other, schema, version - number)) {
        const pair = `${schemaWords(schema)} as version ${version} after ${schemaWords(other)} as version ${number}`
        throw new CheckFailed(ONLY_COMPATIBLE, `a subject with the level ${subject} accepted ${pair}`)
      }
    }
    versions?.set(version, schema)
  }

  /** The listing of an instance that has caught up. */
  onCompleteListing(node: string, listing: readonly ListedVersion[]): void {
    for (const registration of this.#registrations) {
      const isListed = listing.some(({ subject, id }) => subject === registration.subject && id === registration.id)
      if (!isListed) this.onLost(registration, `is missing on ${node}`)
    }
    for (const subject of [...subjects, ...this.renewed]) {
      const own = listing.filter((each) => each.subject === subject)
      const expected = this.renewed.has(subject) ? [2] : [...new Set(own.map(({ id }) => id))].map((_, at) => at + 1)
      const actual = own.map(({ version }) => version)
      if (String(actual) !== String(expected))
        throw new CheckFailed(
          CONSECUTIVE_VERSIONS,
          `${subject} has the versions [${actual}] on ${node}; expected [${expected}]`,
        )
    }
  }
}
