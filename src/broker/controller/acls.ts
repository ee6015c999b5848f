/**
 * Creates and deletes ACLs. Each ACL or filter has its own outcome, and all changes of a request take effect together.
 * Creating an ACL that exists succeeds and changes nothing. Source: Kafka's `AclControlManager` and `AclApis`; KIP-801.
 */

import {
  type AclBinding,
  ANY,
  aclName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  CLUSTER_NAME,
  MATCH,
} from '../../protocol/acls.ts'
import type { ErrorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { newUuid } from '../log/directory/uuids.ts'
import { type AclFilter, AclSelector } from '../metadata/acl-filter.ts'
import type { AclRecord } from '../metadata/acl-table.ts'
import type { Controller } from './controller.ts'
import { invalid, notController, Refusal } from './refusal.ts'
import { RECORDS_MAX, tooLarge } from './topic-creation.ts'

/** The records to write, and the outcome of each entry of the request. */
interface Plan<Outcome> {
  readonly records: readonly MetadataRecord[]
  readonly outcomes: readonly (Outcome | Refusal)[]
}

/** The most ACLs in the response to a deletion. Filters may overlap, and each lists all that it matches. */
const MATCHES_MAX = 10 * RECORDS_MAX

/** Returns an error and its message if a well-formed ACL must not be created. */
type CheckAcl = (acl: AclBinding) => readonly [ErrorCode, string] | undefined

/** `done` gets one outcome per ACL after the commit: undefined if it exists now. */
export function createAcls(
  controller: Controller,
  acls: readonly AclBinding[],
  check: CheckAcl,
  done: (outcomes: readonly (Refusal | undefined)[]) => void,
): void {
  decideAll(controller, acls, () => planCreation(controller, acls, check), done)
}

/** `done` gets one outcome per filter after the commit: the ACLs that it matched. */
export function deleteAcls(
  controller: Controller,
  filters: readonly AclFilter[],
  done: (outcomes: readonly (Refusal | readonly AclRecord[])[]) => void,
): void {
  decideAll(controller, filters, () => planDeletion(controller, filters), done)
}

function decideAll<Outcome>(
  controller: Controller,
  entries: readonly unknown[],
  plan: () => Generator<void, Plan<Outcome> | Refusal>,
  done: (outcomes: readonly (Outcome | Refusal)[]) => void,
): void {
  const refuse = (refusal: Refusal): void => done(entries.map(() => refusal))
  controller.performInSlices(plan, (planned = notController()) => {
    if (planned instanceof Refusal) return refuse(planned)
    controller.decide(planned.records, (refusal) => (refusal === undefined ? done(planned.outcomes) : refuse(refusal)))
  })
}

/** Yields after each ACL. */
function* planCreation(
  { state, options }: Controller,
  acls: readonly AclBinding[],
  check: CheckAcl,
): Generator<void, Plan<undefined> | Refusal> {
  const records = new Map<string, MetadataRecord>()
  const outcomes: (Refusal | undefined)[] = []
  for (const acl of acls) {
    const problem = aclProblem(acl)
    const refused = check(acl)
    const refusal = problem === undefined ? refused && new Refusal(...refused) : invalid(problem)
    outcomes.push(refusal)
    if (refusal === undefined && !state.acls.has(acl)) {
      const id = newUuid(options.world.random)
      records.set(JSON.stringify(acl), { type: 'AccessControlEntryRecord', version: 0, id, ...acl })
    }
    if (records.size > RECORDS_MAX) return tooLarge()
    yield
  }
  return { records: [...records.values()], outcomes }
}

/** Yields after each filter, and after each ACL that it looks at. */
function* planDeletion(
  { state, options }: Controller,
  filters: readonly AclFilter[],
): Generator<void, Plan<readonly AclRecord[]> | Refusal> {
  const deleted = new Set<AclRecord>()
  const outcomes: (Refusal | readonly AclRecord[])[] = []
  const selector = new AclSelector(state.acls)
  let matches = 0
  for (const filter of filters) {
    const problem = filterProblem(filter)
    const patternTypeFilter = options.rules.patternTypeToDelete(filter.patternTypeFilter)
    const matched = problem === undefined ? yield* selector.select({ ...filter, patternTypeFilter }) : []
    outcomes.push(problem === undefined ? matched : invalid(problem))
    for (const acl of matched) {
      deleted.add(acl)
      if (deleted.size > RECORDS_MAX || ++matches > MATCHES_MAX) {
        return invalid(`One request can delete at most ${RECORDS_MAX} ACLs. Use narrower filters.`)
      }
    }
    yield
  }
  const records = Array.from(deleted, ({ id }) => ({ type: 'RemoveAccessControlEntryRecord', version: 0, id }) as const)
  return { records, outcomes }
}

function aclProblem(acl: AclBinding): string | undefined {
  const { resourceType, resourceName, principal } = acl
  if (resourceType === aclResourceType.Cluster && resourceName !== CLUSTER_NAME) {
    return `The name of the cluster resource must be ${CLUSTER_NAME}.`
  }
  if (resourceName === '') return 'The resource name of an ACL must not be empty. Use * for all resources.'
  return (
    codeProblem('resource type', aclResourceType, resourceType) ??
    codeProblem('pattern type', aclPatternType, acl.patternType) ??
    codeProblem('operation', aclOperation, acl.operation) ??
    codeProblem('permission type', aclPermissionType, acl.permissionType) ??
    (principal.includes(':') ? undefined : 'The principal of an ACL must have a type and a name, as in User:alice.')
  )
}

function filterProblem(filter: AclFilter): string | undefined {
  return (
    codeProblem('resource type', { Any: ANY, ...aclResourceType }, filter.resourceTypeFilter) ??
    codeProblem('pattern type', { Any: ANY, Match: MATCH, ...aclPatternType }, filter.patternTypeFilter) ??
    codeProblem('operation', { Any: ANY, ...aclOperation }, filter.operation) ??
    codeProblem('permission type', { Any: ANY, ...aclPermissionType }, filter.permissionType)
  )
}

function codeProblem(what: string, table: Readonly<Record<string, number>>, code: number): string | undefined {
  if (aclName(table, code) !== undefined) return undefined
  return `The ${what} with the code ${code} is not one of: ${Object.keys(table).join(', ')}.`
}
