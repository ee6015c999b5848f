import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { ApiName, RequestFact, ResponseFact } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Term } from '../../model/controller/term.ts'
import { aclText } from '../../model/security/acl-requests.ts'
import { quotaName } from '../../model/security/security-state.ts'
import type { Decision } from '../controller/listeners.ts'
import { checkEach, guarantee } from '../invariant.ts'
import { checkChange, ofCommits } from '../responses/changes.ts'
import {
  aclCreations,
  aclDeletions,
  credentialChanges,
  quotaChanges,
  type RequestedChange,
} from './requested-changes.ts'

export const securityChangesTakeEffect = guarantee<WeakMap<SeenRequest, number>>('S43 security changes take effect', {
  statement:
    'A change of ACLs, quotas or SCRAM credentials succeeds exactly if it is valid, and only after its commit. DeleteAcls lists exactly the ACLs that it has deleted.',
  source: 'KIP-140; KIP-290; KIP-546; KIP-554',
  initial: () => new WeakMap(),
  ...ofEntries('CreateAcls', aclCreations),
  ...ofEntries('DeleteAcls', aclDeletions),
  ...ofEntries('AlterClientQuotas', quotaChanges),
  ...ofEntries('AlterUserScramCredentials', credentialChanges),
})

function ofEntries<Name extends ApiName>(
  api: Name,
  entriesOf: (request: RequestFact<Name>['body'], response: ResponseFact<Name>['body']) => readonly RequestedChange[],
): object {
  return ofCommits(api, (fact, during, model) => {
    // `S31 fixed responses` checks the first. A controller that has not loaded its ACLs yet responds with the second.
    const undecided = model.node(fact.node).hasAuthorizer ? errorCode.UNKNOWN_SERVER_ERROR : errorCode.SECURITY_DISABLED
    return checkEach(entriesOf(fact.request.body, fact.body), (entry) =>
      entry.code === undecided ? undefined : checkChange(during, entry.what, entry),
    )
  })
}

/** The state has the changes of credentials that clients have sent, because a controller does not trace their contents. */
export const onlyRequestsChangeSecurity = guarantee<RequestedChange[]>('S43 only requests change security', {
  statement:
    'An ACL, a quota or a SCRAM credential changes only as a valid entry of a request in progress says, and not if that only validates.',
  source: 'KIP-140; KIP-290; KIP-546; KIP-554',
  initial: () => [],
  AlterUserScramCredentialsRequest: (sent, { body }) => void sent.push(...credentialChanges(body)),
  ControllerDecided(sent, decision) {
    const { node, term, records, before, after } = decision
    // The first controller writes the credentials with which the cluster was formatted.
    if (before.security === after.security || before.features.size === 0) return undefined
    const valid = pendingChanges(term, sent).filter(({ refusals }) => refusals(before).length === 0)
    return checkEach(records, (record) => {
      const change = describeChange(record, decision)
      if (change === undefined) return undefined
      const isRequested = valid.some(({ causes }) => causes(record, before))
      return isRequested || `controller ${node} ${change}, which no valid request asks for`
    })
  },
})

function pendingChanges(term: Term, ofCredentials: readonly RequestedChange[]): readonly RequestedChange[] {
  return [
    ...term.pending(apis.createAcls).flatMap(({ body }) => aclCreations(body)),
    ...term.pending(apis.deleteAcls).flatMap(({ body }) => aclDeletions(body)),
    ...term.pending(apis.alterClientQuotas).flatMap(({ body }) => (body.validateOnly ? [] : quotaChanges(body))),
    ...(term.pending(apis.alterUserScramCredentials).length > 0 ? ofCredentials : []),
  ]
}

/** Undefined if the record is about something else. */
function describeChange(record: MetadataRecord, { before }: Decision): string | undefined {
  switch (record.type) {
    case 'AccessControlEntryRecord':
      return `creates the ACL ${aclText(record)}`
    case 'RemoveAccessControlEntryRecord': {
      const acl = before.security.acls.get(record.id)
      return `deletes the ACL ${acl === undefined ? record.id : aclText(acl)}`
    }
    case 'ClientQuotaRecord':
      return `sets ${quotaName(record.key, record.entity)} to ${record.remove ? 'none' : record.value}`
    case 'UserScramCredentialRecord':
      return `sets the SCRAM credential ${record.name}/${record.mechanism}`
    case 'RemoveUserScramCredentialRecord':
      return `deletes the SCRAM credential ${record.name}/${record.mechanism}`
    default:
      return undefined
  }
}
