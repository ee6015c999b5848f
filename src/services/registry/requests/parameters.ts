/** Reads and validates the subject, the version and the query parameters of a request. */

import type { RegistryState, WhichVersions } from '../registry-state.ts'
import type { StoredSchema } from '../stored-schema.ts'
import { CONTEXT_PREFIX } from '../topic/topic-records.ts'
import { type Parameters, Refusal } from './answers.ts'

export function subjectOf({ path }: Parameters): string {
  const subject = path['subject'] ?? ''
  // Clients use this prefix for subjects in the default context.
  const plain = subject.startsWith(':.:') ? subject.slice(3) : subject
  if (plain.startsWith(CONTEXT_PREFIX)) {
    throw new Refusal(
      'invalidSubject',
      `${subject} names a context; contexts are not supported, so remove the prefix ${CONTEXT_PREFIX}…`,
    )
  }
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
  if (plain === '' || /[\u0000-\u001f\u007f]/.test(plain)) {
    throw new Refusal('invalidSubject', 'a subject must not be empty or contain control characters')
  }
  return plain
}

/** A parameter that is `true` or `false`, in any case. Default false. @throws {Refusal} for another value. */
export function flagOf({ query }: Parameters, name: string): boolean {
  const text = query.get(name)?.toLowerCase() ?? ''
  if (text === 'true' || text === 'false' || text === '') return text === 'true'
  throw new Refusal('badRequest', `the parameter ${name} must be true or false, not ${query.get(name)}`)
}

/** A numeric parameter; `byDefault` if it is missing or negative. @throws {Refusal} if it is not an integer. */
export function countOf({ query }: Parameters, name: string, byDefault: number): number {
  const text = query.get(name) ?? ''
  if (/^\d+$/.test(text)) return Number(text)
  if (/^(-\d+)?$/.test(text)) return byDefault
  throw new Refusal('badRequest', `the parameter ${name} must be an integer, not ${text}`)
}

/** What `deleted` and `deletedOnly` ask for. */
export function whichOf(request: Parameters): WhichVersions {
  if (flagOf(request, 'deletedOnly')) return 'deleted'
  return flagOf(request, 'deleted') ? 'all' : 'existing'
}

/** The versions of a subject. @throws {Refusal} if it has none of this kind. */
export function versionsOf(state: RegistryState, subject: string, which: WhichVersions): readonly StoredSchema[] {
  const versions = state.versions(subject, which)
  if (versions.length > 0) return versions
  throw new Refusal('subjectNotFound', `there is no subject ${subject}`)
}

/** Whether the path names the latest version. */
export function asksForLatest({ path }: Parameters): boolean {
  return path['version'] === 'latest' || path['version'] === '-1'
}

/** The version that the path names, by number or as `latest`. @throws {Refusal} if it does not exist. */
export function versionOf(state: RegistryState, request: Parameters, which: WhichVersions): StoredSchema {
  const { version: text = '' } = request.path
  const isLatest = asksForLatest(request)
  if (!isLatest && !/^[1-9]\d{0,9}$/.test(text)) {
    throw new Refusal('invalidVersion', `${text} is not a version; use a number from 1 to 2147483647, or latest`)
  }
  const versions = versionsOf(state, subjectOf(request), which)
  const found = isLatest ? versions.at(-1) : versions.find(({ version }) => version === Number(text))
  if (found !== undefined) return found
  throw new Refusal('versionNotFound', `the subject ${subjectOf(request)} has no version ${text}`)
}
