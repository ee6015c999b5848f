/** A request that shows whether its sender has some permissions. `probes.ts` lists them. */

import type { Api } from '../../../protocol/apis.ts'
import type { Fields, VersionRange } from '../../../protocol/field.ts'
import { type Decoded, hasVersion, type Message, type Versions, versionRange } from '../../../protocol/schema.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { RawRequest } from './raw-connection.ts'

/** What a request refers to. */
export interface Target {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly groupId: string
  readonly transactionalId: string
  /** Names that come first in every list of resources. */
  readonly others: readonly string[]
  /** Whether the request must be denied. It then asks for a real change, which the invariants would notice. */
  readonly isForbidden: boolean
  /** A valid batch. */
  records(isTransactional: boolean): Uint8Array
}

export interface Probe {
  readonly api: Api
  readonly versions: VersionRange
  /** One that `changes` is harmless only if its target does not exist. One `of-nodes` goes to a controller listener. */
  readonly kind: 'reads' | 'changes' | 'of-nodes'
  request(target: Target, version: number): RawRequest
}

type Sparse<T> = T extends Uint8Array | string ? T : T extends object ? { readonly [K in keyof T]?: Sparse<T[K]> } : T
type Values = Readonly<Record<string, unknown>>

/** Returns a function that defines probes. Their bodies may omit any field, and may have the fields of all versions. */
export function probesThat(kind: Probe['kind']) {
  return <Request extends Message>(
    api: Api<Request, Message>,
    body?: (target: Target) => NoInfer<Sparse<Decoded<Request>>>,
    versions: Versions = '0+',
  ): Probe => {
    const { min, max } = versionRange(versions)
    return {
      api,
      kind,
      versions: { min: Math.max(min, api.versions.min), max: Math.min(max, api.versions.max) },
      request: (target, version) => ({
        api,
        version,
        body: filled(api.request.fields, (body?.(target) ?? {}) as Values, version),
      }),
    }
  }
}

function filled(fields: Fields, given: Values, version: number): Values {
  const entries = Object.entries(fields).map(([name, { type, versions, default: absent }]) => {
    const value = given[name]
    if (value === undefined || !hasVersion(versions, version)) return [name, absent]
    const inner = type.kind === 'array' && type.of
    const isNested = typeof inner === 'object' && Array.isArray(value)
    return [name, isNested ? value.map((each) => filled(inner, each, version)) : value]
  })
  return Object.fromEntries(entries)
}
