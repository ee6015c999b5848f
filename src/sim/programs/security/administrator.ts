/** The super user who admits the workload to a secured cluster, and who changes ACLs, quotas and passwords during the run. */

import { LEVEL_OF, METADATA_VERSION } from '../../../broker/metadata/features.ts'
import {
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  CLUSTER_NAME,
  WILDCARD,
} from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { firstError, outcomeOf } from '../../../protocol/response-outcome.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { ITERATIONS_MIN, SCRAM } from '../../../wire/sasl/scram.ts'
import { promised } from '../../../world/promises.ts'
import { BROKER_PORT } from '../../devices/ports.ts'
import { MATCHER } from '../../facts/tenants.ts'
import type { Plan } from '../../plan/plan.ts'
import {
  ADMIN_USER,
  APP_USER,
  type AuditStep,
  auditorOf,
  type Change,
  credentialsOf,
  hasSasl,
  limitsWorkload,
  OPEN_RESOURCE,
  type PatternMatch,
  PLAIN_USERS,
  type PlannedAcl,
  plainUsersWith,
  QUOTA_KEYS,
  type SecurityStep,
  type SurveyStep,
  surveyorOf,
  UNREACHABLE_QUOTA,
} from '../../plan/security.ts'
import { hostNameOf, nodesIn } from '../../plan/topology.ts'
import type { Machine } from '../program.ts'
import { anyAcl } from './probes.ts'
import { RawConnection, type RawRequest, rawRequest } from './raw-connection.ts'

const RETRY_MS = 500
/** A change that must succeed may wait for a controller with a slow disk. */
const PATIENCE_MS = 30_000
const ATTEMPTS_BEFORE_SPLIT = 8
const ACLS_PER_PART = 10

/** Gives the workload and the users with fixed ACLs their permissions, and quotas of their own, so that no default quota applies to them. */
export async function admitWorkload(machine: Machine, plan: Plan): Promise<void> {
  const audits = plan.security?.steps.filter((step) => step.kind === 'audit') ?? []
  const surveys = plan.security?.steps.filter((step) => step.kind === 'survey') ?? []
  const matches = plan.security?.steps.filter((step) => step.kind === 'match-pattern') ?? []
  const types = ['Topic', 'Group', 'TransactionalId']
  const ofWorkload = [...types, 'Cluster'].map((type) => grant(APP_USER, type, WILDCARD))
  const creations = [
    ...(plan.security?.withoutAcls === 'deny' ? ofWorkload : []),
    ...(audits.length > 0 ? types.map((type) => grant(WILDCARD, type, OPEN_RESOURCE)) : []),
    ...audits.flatMap(aclsOf),
    ...surveys.flatMap(surveyedAcls),
    ...matches.flatMap(matcherAcls),
  ].map(creationOf)
  if (creations.some(({ host }) => host.includes('/'))) await insist(machine, plan, subnetUpgrade())
  if (creations.length > 0) await createAcls(machine, plan, creations)
  if (hasSasl(plan))
    await liftQuotas(machine, plan, [
      ...audits.map(auditorOf),
      ...surveys.filter(({ isSuperUser }) => !isSuperUser).map(surveyorOf),
      ...(matches.length > 0 ? [MATCHER] : []),
    ])
}

/** With small slices and late timers, the controller may always need longer for all ACLs than a broker waits for it. */
async function createAcls(machine: Machine, plan: Plan, all: readonly ReturnType<typeof creationOf>[]): Promise<void> {
  if (await insist(machine, plan, rawRequest(apis.createAcls, { creations: all }), ATTEMPTS_BEFORE_SPLIT)) return
  for (let start = 0; start < all.length; start += ACLS_PER_PART)
    await insist(machine, plan, rawRequest(apis.createAcls, { creations: all.slice(start, start + ACLS_PER_PART) }))
}

function grant(user: string, resourceType: string, name: string, patternType = 'Literal'): PlannedAcl {
  const pattern =
    resourceType === 'Cluster'
      ? { resourceName: CLUSTER_NAME, patternType: 'Literal' }
      : { resourceName: name, patternType }
  return {
    ...pattern,
    resourceType,
    principal: `User:${user}`,
    host: WILDCARD,
    operation: 'All',
    permissionType: 'Allow',
  }
}

function aclsOf(step: AuditStep): readonly PlannedAcl[] {
  const { permissions, permissionType, resources } = step
  return Object.entries({ ...resources, Cluster: CLUSTER_NAME }).flatMap(([type, name]) => {
    const all = grant(auditorOf(step), type, name, 'Prefixed')
    const operations = permissions.flatMap((each) => each.split(`${type}:`)[1] ?? [])
    const listed = operations.map((operation) => ({ ...all, operation, permissionType }))
    if (permissionType === 'Allow') return listed
    // Write on any other topic would make up for IdempotentWrite.
    const isEverywhere = type === 'Topic' && permissions.includes('Cluster:IdempotentWrite')
    return [
      ...listed.map((acl) => (isEverywhere ? { ...acl, resourceName: WILDCARD, patternType: 'Literal' } : acl)),
      all,
    ]
  })
}

/** The open resource would let the user write to some topic, whatever its own ACLs say. */
function surveyedAcls(step: SurveyStep): readonly PlannedAcl[] {
  const closed = { ...grant(surveyorOf(step), 'Topic', OPEN_RESOURCE), operation: 'Write', permissionType: 'Deny' }
  return [...step.acls.map((acl) => ({ ...acl, principal: closed.principal })), closed]
}

function matcherAcls({ hidden }: PatternMatch): readonly PlannedAcl[] {
  const denial = { ...grant(MATCHER, 'Topic', hidden), operation: 'Describe', permissionType: 'Deny' }
  return [grant(MATCHER, 'Group', MATCHER), grant(MATCHER, 'Topic', WILDCARD), denial]
}

function subnetUpgrade(): RawRequest {
  const featureUpdates = [{ feature: METADATA_VERSION, maxVersionLevel: LEVEL_OF.aclSubnets }]
  return rawRequest(apis.updateFeatures, { featureUpdates })
}

/** Each change is tried once. At the end, a quota on the workload is lifted, so that it can finish in time. */
export async function administer(
  machine: Machine,
  plan: Plan,
  changes: readonly (SecurityStep & Change)[],
): Promise<void> {
  for (const step of changes) {
    const { id: _id, atMs, broker, kind, ...details } = step
    await machine.sleepUntil(atMs)
    const outcomes = await send(machine, plan, broker, await requestsOf(machine, step))
    machine.log(`sends ${kind} ${JSON.stringify(details)}: ${outcomes.map(outcomeOf).join(', ')}`)
  }
  if (changes.some((step) => step.kind === 'set-quota' && limitsWorkload(step, plan))) await liftQuotas(machine, plan)
}

function liftQuotas(machine: Machine, plan: Plan, others: readonly string[] = []): Promise<boolean> {
  const ops = QUOTA_KEYS.map((key) => ({ key, value: UNREACHABLE_QUOTA, remove: false }))
  const entities = hasSasl(plan)
    ? [APP_USER, ADMIN_USER, ...others].map((entityName) => ({ entityType: 'user', entityName }))
    : [{ entityType: 'client-id', entityName: null }]
  const entries = entities.map((entity) => ({ entity: [entity], ops }))
  return insist(machine, plan, rawRequest(apis.alterClientQuotas, { entries, validateOnly: false }))
}

/** Tries the brokers in turn, and returns whether the request has succeeded. The phases of the run bound the time. */
export async function insist(
  machine: Machine,
  plan: Plan,
  request: RawRequest,
  attemptsMax = Infinity,
): Promise<boolean> {
  const brokers = nodesIn(plan, 'broker')
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const [response] = await send(machine, plan, brokers[attempt % brokers.length]!, [request], PATIENCE_MS)
    if (response !== undefined && firstError(response) === errorCode.NONE) return true
    await machine.sleep(RETRY_MS)
  }
  return false
}

/** Sends the requests on one connection, as the administrator. */
export function send(machine: Machine, plan: Plan, broker: number, requests: readonly RawRequest[], waitMs?: number) {
  return RawConnection.use(machine, { host: hostNameOf(plan, broker), port: BROKER_PORT }, async (connection) => {
    const responses: (object | undefined)[] = []
    // A login does not wait as long as a connection may in the backlog of a broker that limits their rate.
    if (requests[0]?.api === apis.incrementalAlterConfigs)
      await connection.request(rawRequest(apis.apiVersions, {}, 0), waitMs)
    if (hasSasl(plan)) await connection.logIn(credentialsOf(ADMIN_USER, 'PLAIN'))
    for (const request of requests) responses.push(await connection.request(request, waitMs))
    return responses
  })
}

async function requestsOf(machine: Machine, step: SecurityStep & Change): Promise<readonly RawRequest[]> {
  switch (step.kind) {
    case 'create-acl': {
      const upgrade = step.acl.host.includes('/') ? [subnetUpgrade()] : []
      return [...upgrade, rawRequest(apis.createAcls, { creations: [creationOf(step.acl)] })]
    }
    case 'delete-acl': {
      const { resourceType, resourceName, resourcePatternType, principal, host, ...rest } = creationOf(step.acl)
      const resource = {
        resourceTypeFilter: resourceType,
        resourceNameFilter: resourceName,
        patternTypeFilter: resourcePatternType,
      }
      return [
        rawRequest(apis.deleteAcls, {
          filters: [{ ...resource, principalFilter: principal, hostFilter: host, ...rest }],
        }),
      ]
    }
    case 'set-quota': {
      const names = Object.entries({ user: step.user, 'client-id': step.clientId })
      const entity = names.flatMap(([entityType, entityName]) =>
        entityName === undefined ? [] : [{ entityType, entityName }],
      )
      const ops = [{ key: step.key, value: step.value ?? 0, remove: step.value === null }]
      return [rawRequest(apis.alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })]
    }
    case 'set-password':
      return [await passwordRequest(machine, step)]
    case 'describe':
      return [
        rawRequest(apis.describeAcls, anyAcl),
        rawRequest(apis.describeClientQuotas, { components: [], strict: false }),
        rawRequest(apis.describeUserScramCredentials, { users: null }),
      ]
  }
}

async function passwordRequest(
  { world }: Machine,
  { id, broker, user: name, mechanism, password }: Extract<SecurityStep, { readonly kind: 'set-password' }>,
): Promise<RawRequest> {
  if (mechanism === 'PLAIN') {
    const configs = [
      { name: PLAIN_USERS, value: plainUsersWith(name, password), configOperation: CONFIG_OPERATION.set },
    ]
    const resources = [{ resourceType: CONFIG_RESOURCE.broker, resourceName: String(broker), configs }]
    return rawRequest(apis.incrementalAlterConfigs, { resources, validateOnly: false })
  }
  const { algorithm, type } = SCRAM[mechanism]
  const credential = { name, mechanism: type }
  if (password === null) return rawRequest(apis.alterUserScramCredentials, { deletions: [credential], upsertions: [] })
  const salt = encodeUtf8(`salt ${id}`)
  const iterations = ITERATIONS_MIN + (id % 2)
  const saltedPassword = await promised<Uint8Array>(world.promises, (done) =>
    world.cryptography.deriveKey({ algorithm, password: encodeUtf8(password), salt, iterations }, (key) =>
      done(undefined, key),
    ),
  )
  const upsertions = [{ ...credential, iterations, salt, saltedPassword }]
  return rawRequest(apis.alterUserScramCredentials, { deletions: [], upsertions })
}

function creationOf({ resourceName, principal, host, ...named }: PlannedAcl) {
  const numberOf = (table: Readonly<Record<string, number>>, name: string) => table[name]!
  return {
    resourceName,
    principal,
    host,
    resourceType: numberOf(aclResourceType, named.resourceType),
    resourcePatternType: numberOf(aclPatternType, named.patternType),
    operation: numberOf(aclOperation, named.operation),
    permissionType: numberOf(aclPermissionType, named.permissionType),
  }
}
