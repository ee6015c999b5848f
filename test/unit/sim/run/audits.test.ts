/** Surveys and audits of a small cluster. Of the auditors, one has no permission, one has all, and two may either create or delete topics. */

import { beforeAll, expect, test } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { faultlessPlan } from '../../../../src/properties/fixtures/faultless-plan.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import { NO_AUTHORIZED_OPERATIONS } from '../../../../src/protocol/authorized-operations.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { innerCheck } from '../../../../src/sim/invariants/invariant.ts'
import { aclsAreEnforced, denialsIn } from '../../../../src/sim/invariants/security/authorization.ts'
import { aclsAreLoadedFirst } from '../../../../src/sim/invariants/security/loading.ts'
import { denialsAreExplained } from '../../../../src/sim/invariants/security/log-lines.ts'
import { neededPermissions } from '../../../../src/sim/invariants/security/needed-permissions.ts'
import type { FactOf } from '../../../../src/sim/model/facts.ts'
import type { Model } from '../../../../src/sim/model/model.ts'
import { allPermissions } from '../../../../src/sim/model/security/permissions.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { AuditStep } from '../../../../src/sim/plan/security.ts'
import { workloadProgram } from '../../../../src/sim/programs/workload-program.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { withSecurity } from '../../../../src/sim/swarm/security.ts'
import { changingTopics } from '../../../../src/workloads/changing-topics/changing-topics.ts'
import { immediateHost } from '../../../support/worlds/immediate-host.ts'

const resources = { Topic: 'orders', Group: 'readers', TransactionalId: 'writer' }
const drawn = withSecurity(faultlessPlan([]), { security: 'acls', quotas: false })
const audits = drawn.security!.steps.filter((step) => step.kind === 'audit')
const lacking = (name: string) =>
  audits.find(({ permissions }) => permissions.join() === `${name},Cluster:Create,Cluster:Delete`)!.permissions
const topicRead = allPermissions.filter((name) => name === 'Topic:Read')
const steps = [allPermissions, allPermissions, lacking('Topic:Create'), lacking('Topic:Delete'), topicRead].map(
  (permissions, id): AuditStep => ({
    id,
    atMs: 500,
    broker: 2,
    kind: 'audit',
    tenant: 'tenant-1',
    variant: id,
    permissionType: id === 1 ? 'Allow' : 'Deny',
    permissions,
    resources,
  }),
)
const surveys = drawn.security!.steps.flatMap((step) =>
  step.kind === 'survey' ? { ...step, id: steps.length + step.id, broker: 2 } : [],
)
const security = {
  clients: 'PLAIN',
  brokers: 'PLAIN',
  controllers: 'PLAIN',
  withoutAcls: 'deny',
  steps: [...steps, ...surveys],
} as const
const plan = faultlessPlan([{ atMs: 0, actor: 'writer', kind: 'send-all', topic: 'orders', partition: 0, count: 3 }], {
  nodes: [
    { id: 1, roles: ['controller', 'broker'] },
    { id: 2, roles: ['broker'] },
  ],
  topics: [{ name: 'orders', partitions: 1, settings: {} }],
  finalRestarts: [],
  security,
})

const logged: FactOf<'LineLogged'>[] = []
const served: FactOf<'Served'>[] = []
const servedTo = (user: string, api: Api) =>
  served.filter(({ session, request }) => session?.user === user && request.api === api)
let model: Model

beforeAll(async () => {
  const Served = (_: undefined, fact: FactOf<'Served'>, seen: Model): void => {
    served.push(fact)
    model = seen
  }
  const LineLogged = (_: undefined, fact: FactOf<'LineLogged'>): void => void logged.push(fact)
  const invariants = [innerCheck('listener', { statement: '', source: '', Served, LineLogged })]
  const program = workloadProgram(changingTopics)
  const start: typeof program.start = (context) => ({ ...program.start(context), invariants })
  expect((await simulate(plan, immediateHost(), { programs: [{ ...program, start }] })).violations).toEqual([])
})

const open: readonly Api[] = [
  apis.apiVersions,
  apis.saslHandshake,
  apis.saslAuthenticate,
  apis.getTelemetrySubscriptions,
  apis.pushTelemetry,
]
const handlers = [...handlersOf('broker').values(), ...handlersOf('controller').values()]
const guarded = [...new Set(handlers.map(({ api }) => api))].filter((api) => !open.includes(api))
const namesOf = (isWanted: (api: Api) => boolean) => guarded.filter(isWanted).map(({ name }) => name)

test('every served API has a rule, and is sent without its permissions', () => {
  expect(namesOf((api) => !(neededPermissions.get(api)?.needs ?? neededPermissions.get(api)?.shows))).toEqual([])
  expect(namesOf((api) => servedTo('auditor-0', api).length === 0)).toEqual([])
  const neverDenied = namesOf((api) => servedTo('auditor-0', api).every(({ body }) => denialsIn(body).length === 0))
  expect(neverDenied).toEqual(['ListGroups', 'ListTransactions'])
})

test('every served API is sent with its permissions, unless it would change this cluster', () => {
  expect(namesOf((api) => servedTo('auditor-1', api).length === 0)).toEqual([
    'FindCoordinator',
    'ControllerRegistration',
  ])
})

test.each([apis.shareFetch, apis.shareAcknowledge])('$name is denied for its topic alone', (api) => {
  expect(servedTo('auditor-4', api).flatMap(({ body }) => denialsIn(body).map(({ type }) => type))).toEqual(['Topic'])
})

const deniedTo = (user: string, api: Api) =>
  servedTo(user, api).flatMap(({ body }) => denialsIn(body).map(({ name }) => name))

test('the permission to create a topic alone decides a Metadata request for a new one', () => {
  expect(deniedTo('auditor-2', apis.metadata)).toContain('orders-new')
  expect(servedTo('auditor-3', apis.metadata).map(({ body }) => body)).toContainEqual(
    expect.objectContaining({ topics: [expect.objectContaining({ errorCode: errorCode.INVALID_TOPIC_EXCEPTION })] }),
  )
})

test('the permission to delete a topic alone decides a request for one that exists, and the topic stays', () => {
  expect(deniedTo('auditor-3', apis.deleteTopics)).toContain('orders')
  expect(servedTo('auditor-2', apis.deleteTopics).map(({ body }) => body)).toContainEqual(
    expect.objectContaining({
      responses: [expect.objectContaining({ name: 'orders', errorCode: errorCode.INVALID_REQUEST })],
    }),
  )
  expect([...model.metadata.topics.values()]).toContain('orders')
})

const ofTopic = (name: string, code: number, offset = -1) => ({
  topics: [{ name, partitions: [{ errorCode: code, offset }] }],
})

test.each([
  ['do not allow Describe on Topic', apis.listOffsets, ofTopic('orders', errorCode.NONE)],
  ['allow what it needs on Topic other', apis.listOffsets, ofTopic('other', errorCode.TOPIC_AUTHORIZATION_FAILED)],
  ['allow what it needs on Cluster', apis.heartbeat, { errorCode: errorCode.CLUSTER_AUTHORIZATION_FAILED }],
  ['revealed the offset', apis.listOffsets, ofTopic('orders', errorCode.TOPIC_AUTHORIZATION_FAILED, 3)],
  ['allowed Describe on Group readers', apis.listGroups, { groups: [{ groupId: 'readers' }] }],
])('a wrong response is a violation: %s', (words, api, body) => {
  const outcome = aclsAreEnforced.on.Served!(new Map(), { ...servedTo('auditor-0', api)[0]!, body }, model)
  expect(outcome).toMatchObject({ message: expect.stringContaining(words) })
})

test('a list that omits a topic which its sender may describe is a violation', () => {
  const fact = servedTo('admin', apis.metadata).at(-1)!
  const body = { ...(fact.body as object), topics: [] }
  expect(aclsAreEnforced.on.Served!(new Map(), { ...fact, body }, model)).toMatchObject({
    message: expect.stringContaining('as if the ACLs denied Describe on Topic orders'),
  })
})

test('authorized operations that are requested and missing are a violation', () => {
  const fact = servedTo('admin', apis.metadata)[0]!
  const body = { ...(fact.body as object), clusterAuthorizedOperations: NO_AUTHORIZED_OPERATIONS }
  expect(aclsAreEnforced.on.Served!(new Map(), { ...fact, body }, model)).toMatchObject({
    message: expect.stringContaining('as if the ACLs denied Create on Cluster'),
  })
})

test('the line about a denial must have the command that helps, and must not be repeated', () => {
  const fact = logged.find(({ message }) => message.includes('--add'))!
  const check = (state: Parameters<NonNullable<typeof denialsAreExplained.on.LineLogged>>[0], message: string) =>
    denialsAreExplained.on.LineLogged!(state, { ...fact, message }, model)
  const state = denialsAreExplained.initial!()
  expect(check(state, fact.message)).toBe(true)
  expect(check(state, fact.message)).toContain('repeats a denial')
  expect(check(denialsAreExplained.initial!(), fact.message.replace('--add', '--remove'))).toContain('must end with')
})

test('a node that restarts must refuse a tenant until it has its metadata again', () => {
  const fact = servedTo('auditor-0', apis.vote)[0]!
  const { options } = model.node(fact.node)
  const check = (imageEnd: number, body: unknown) => {
    const starting = { options, hasAuthorizer: true, isServing: false, imageEnd, deliveredEnd: imageEnd }
    return aclsAreLoadedFirst.on.Served!({ earlierEnd: 9 }, { ...fact, body }, { node: () => starting } as never)
  }
  expect(check(9, fact.body)).toBe(true)
  expect(check(0, { errorCode: errorCode.UNKNOWN_SERVER_ERROR })).toBe(true)
  expect(check(0, fact.body)).toContain('was decided with the metadata below offset 0')
})

test('a default plan with an authorizer denies each permission to some auditor', () => {
  const denied = audits.flatMap((step) => (step.permissionType === 'Deny' ? step.permissions : []))
  expect(new Set(denied)).toEqual(new Set(allPermissions))
})

test.each([
  ['unless it sets withoutAcls', { withoutAcls: undefined }],
  ['two audits with the same id', { steps: [steps[0], steps[0]] }],
  ['kafka-cluster', { steps: [{ ...surveys[0], acls: [{ ...surveys[0]!.acls[0], resourceType: 'Cluster' }] }] }],
  ['Topic:Read', { steps: [{ ...steps[0], permissions: ['Topic:Reed'] }] }],
])('a wrong audit is refused: %s', (problem, changes) => {
  expect(parsePlan({ ...plan, security: { ...security, ...changes } })).toMatchObject({
    problem: expect.stringContaining(problem),
  })
})
