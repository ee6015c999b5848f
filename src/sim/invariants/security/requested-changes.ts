/** What each entry of a request about ACLs, quotas or SCRAM credentials asks for. Source: KIP-140; KIP-546; KIP-554. */

import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { ApiName, RequestFact, ResponseFact } from '../../facts/facts.ts'
import { GREEDY_ADDRESS } from '../../facts/tenants.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { aclText, creationErrors, isValidFilter, selects } from '../../model/security/acl-requests.ts'
import { entityName, quotaName } from '../../model/security/security-state.ts'
import { QUOTA_KEYS } from '../../plan/security.ts'
import type { Change } from '../responses/changes.ts'

export interface RequestedChange extends Change {
  /** As the subject of a sentence. */
  readonly what: string
  /** Whether a controller in this state may write the record for it. */
  readonly causes: (record: MetadataRecord, before: PastState) => boolean
}

/** Without a response, the entries have no code. */
type Entries<Name extends ApiName> = (
  request: RequestFact<Name>['body'],
  response?: ResponseFact<Name>['body'],
) => readonly RequestedChange[]

const aclsIn = ({ security }: PastState) => [...security.acls.values()]

export const aclCreations: Entries<'CreateAcls'> = ({ creations }, response) =>
  creations.map((creation, at) => {
    const acl = { ...creation, patternType: creation.resourcePatternType }
    const text = aclText(acl)
    const copiesIn = (state: PastState) => aclsIn(state).filter((one) => aclText(one) === text).length
    return {
      what: `the creation of the ACL ${text}`,
      code: response?.results[at]?.errorCode,
      refusals: ({ features }) => creationErrors(acl, features.get('metadata.version') ?? 0),
      isDone: (after) => copiesIn(after) === 1,
      causes: (record, before) =>
        record.type === 'AccessControlEntryRecord' && aclText(record) === text && copiesIn(before) === 0,
    }
  })

export const aclDeletions: Entries<'DeleteAcls'> = ({ filters }, response) =>
  filters.map((filter, at) => {
    const result = response?.filterResults[at]
    const listed = result?.matchingAcls.map(aclText).sort() ?? []
    const selectedIn = (state: PastState) => aclsIn(state).filter((acl) => selects(filter, acl))
    return {
      what: `the deletion of the ACLs ${JSON.stringify(filter)}, which lists [${listed.join(', ')}],`,
      code: result?.errorCode,
      refusals: () => codesIf({ INVALID_REQUEST: !isValidFilter(filter) }),
      isDone: (after, before) =>
        selectedIn(after).length === 0 && selectedIn(before).map(aclText).sort().join() === listed.join(),
      causes(record, { security }) {
        const acl = record.type === 'RemoveAccessControlEntryRecord' ? security.acls.get(record.id) : undefined
        return acl !== undefined && selects(filter, acl)
      },
    }
  })

export const quotaChanges: Entries<'AlterClientQuotas'> = ({ entries }, response) =>
  entries.map(({ entity, ops }) => {
    const isSame = (other: { readonly entity: typeof entity }) => entityName(other.entity) === entityName(entity)
    const wanted = new Map(ops.map(({ key, value, remove }) => [quotaName(key, entity), remove ? undefined : value]))
    const isInvalid = entries.filter(isSame).length > 1 || wanted.size < ops.length || !isValidQuota({ entity, ops })
    return {
      what: `the change ${JSON.stringify(ops)} of the quotas of ${entityName(entity)}`,
      code: response?.entries.find(isSame)?.errorCode,
      refusals: () => codesIf({ INVALID_REQUEST: isInvalid }),
      isDone: ({ security }) => [...wanted].every(([name, value]) => security.quotas.get(name) === value),
      causes(record) {
        if (record.type !== 'ClientQuotaRecord') return false
        const name = quotaName(record.key, record.entity)
        return wanted.has(name) && wanted.get(name) === (record.remove ? undefined : record.value)
      },
    }
  })

/** Plans name only one valid address. */
function isValidQuota({ entity, ops }: RequestFact<'AlterClientQuotas'>['body']['entries'][number]): boolean {
  const isAddress = entity.length === 1 && entity[0]!.entityType === 'ip'
  const isValidPart = (part: (typeof entity)[number]) =>
    (isAddress || ['user', 'client-id'].includes(part.entityType)) && part.entityName !== ''
  const isValidValue = ({ key, value }: (typeof ops)[number]) => {
    if (isAddress) {
      const isKnown = [null, GREEDY_ADDRESS].includes(entity[0]!.entityName)
      return isKnown && key === 'connection_creation_rate' && Number.isInteger(value) && value < 0x8000_0000
    }
    if (key === 'request_percentage' || key === 'controller_mutation_rate') return Number.isFinite(value)
    return QUOTA_KEYS.some((known) => known === key) && Number.isInteger(value) && value <= 0x8000_0000 * 0x1_0000_0000
  }
  return (
    entity.length > 0 && entity.every(isValidPart) && ops.every((op) => op.remove || (op.value > 0 && isValidValue(op)))
  )
}

export const credentialChanges: Entries<'AlterUserScramCredentials'> = ({ deletions, upsertions }, response) => {
  const all = [...deletions.map((one) => ({ ...one, salt: undefined })), ...upsertions]
  return all.map((change) => {
    const { name, mechanism } = change
    const own = all.filter((other) => other.name === name)
    const wanted = change.salt && `${change.iterations}/${change.salt.join()}`
    const textOf = (stored?: { readonly iterations: number; readonly salt: Uint8Array }) =>
      stored && `${stored.iterations}/${stored.salt.join()}`
    const storedIn = ({ security }: PastState, type = mechanism) => security.credentials.get(`${name}/${type}`)
    const isUnacceptable = (one: (typeof all)[number]) =>
      one.salt !== undefined &&
      (one.iterations < 4096 || one.iterations > 16_384 || one.salt.length > 1024 || one.saltedPassword.length === 0)
    const flaws = own.flatMap((one) =>
      codesIf({
        UNACCEPTABLE_CREDENTIAL: name === '' || isUnacceptable(one),
        UNSUPPORTED_SASL_MECHANISM: one.mechanism !== 1 && one.mechanism !== 2,
        DUPLICATE_RESOURCE: own.length > 1,
      }),
    )
    return {
      what: `the ${wanted ? 'change' : 'deletion'} of the SCRAM credential ${name}/${mechanism}`,
      code: response?.results.find(({ user }) => user === name)?.errorCode,
      refusals: (state) =>
        own.some((one) => !one.salt && !storedIn(state, one.mechanism))
          ? [...flaws, errorCode.RESOURCE_NOT_FOUND]
          : flaws,
      isDone: (after) => textOf(storedIn(after)) === wanted,
      causes(record) {
        if (record.type !== 'UserScramCredentialRecord' && record.type !== 'RemoveUserScramCredentialRecord')
          return false
        const written = 'salt' in record ? textOf(record) : undefined
        return record.name === name && record.mechanism === mechanism && written === wanted
      },
    }
  })
}
