/** One run of the inspector against a correct broker. Copies of the invariants see each response with one field changed. */

import { beforeAll, expect, test } from 'vitest'
import { faultlessPlan } from '../../../../../src/properties/fixtures/faultless-plan.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { invariants } from '../../../../../src/sim/invariants/table.ts'
import { workloadProgram } from '../../../../../src/sim/programs/workload-program.ts'
import { simulate } from '../../../../../src/sim/run/simulate.ts'
import type { RunResult } from '../../../../../src/sim/run/verdict.ts'
import { changingTopics } from '../../../../../src/workloads/changing-topics/changing-topics.ts'
import { administration } from '../../../../../src/workloads/inspector/administration/table.ts'
import { inspectedApis } from '../../../../../src/workloads/inspector/inspector.ts'
import { immediateHost } from '../../../../support/worlds/immediate-host.ts'

/** The invariant, the fact, and the fields of which it must notice a change. */
const cases: readonly (readonly [string, string, ...string[]])[] = [
  ['S30 produces', 'ProduceResponse', 'errorCode'],
  [
    'S30 fetches',
    'FetchResponse',
    'errorCode',
    'highWatermark',
    'lastStableOffset',
    'logStartOffset',
    'records',
    'preferredReadReplica',
  ],
  ['S5 offsets for times', 'ListOffsetsResponse', 'errorCode', 'offset', 'timestamp', 'leaderEpoch'],
  ['S30 fetches', 'OffsetForLeaderEpochResponse', 'errorCode', 'leaderEpoch', 'endOffset'],
  ['S30 record deletions', 'DeleteRecordsResponse', 'errorCode'],
  [
    'S30 described producers',
    'DescribeProducersResponse',
    'errorCode',
    'producerId',
    'lastSequence',
    'activeProducers',
  ],
  ['S30 log directories', 'DescribeLogDirsResponse', 'partitionSize', 'partitions'],
  ['S30 log directories', 'AlterReplicaLogDirsResponse', 'errorCode'],
  ['S31 described metadata', 'MetadataResponse', 'errorCode', 'brokers'],
  ['S31 described metadata', 'DescribeClusterResponse', 'errorCode', 'isFenced'],
  ['S31 described metadata', 'DescribeTopicPartitionsResponse', 'leaderEpoch', 'isrNodes', 'partitions'],
  ['S31 described settings', 'DescribeConfigsResponse', 'errorCode', 'value', 'configSource', 'configs'],
  ['S31 described settings', 'ListConfigResourcesResponse', 'errorCode', 'configResources'],
  ['S31 described quorum', 'DescribeQuorumResponse', 'leaderId', 'highWatermark', 'currentVoters'],
  ['S31 fixed responses', 'ApiVersionsResponse', 'errorCode'],
  ['S31 described metadata', 'ApiVersionsResponse', 'finalizedFeatures', 'supportedFeatures', 'maxVersionLevel'],
  ['S31 fixed responses', 'InitProducerIdResponse', 'errorCode'],
  ['S31 fixed responses', 'CreateAclsResponse', 'errorCode', 'results'],
  ['S43 described security', 'DescribeClientQuotasResponse', 'errorCode', 'entries', 'value'],
  ['S43 described security', 'DescribeUserScramCredentialsResponse', 'errorCode', 'results', 'iterations'],
  ['S43 security changes take effect', 'AlterClientQuotasResponse', 'errorCode'],
  ['S21 controllers are unregistered as requested', 'UnregisterControllerResponse', 'errorCode'],
  ['S32 topic changes', 'ControllerResponded', 'errorCode'],
  ['S32 setting changes', 'ControllerResponded', 'errorCode'],
  ['S32 only requests change topics', 'ControllerResponded', 'errorCode'],
]
const tamperings = cases.flatMap(([name, fact, ...fields]) => fields.map((field) => ({ name, fact, field })))

/** A copy in which every field with this name is different. */
function tampered(value: unknown, field: string, isField = false): unknown {
  if (isField) {
    if (value instanceof Uint8Array || Array.isArray(value)) return value.slice(0, 0)
    return typeof value === 'number' ? value + (value < 0 ? 2 : 1) : typeof value === 'boolean' ? !value : `1${value}`
  }
  if (Array.isArray(value)) return value.map((element) => tampered(element, field))
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, tampered(inner, field, key === field)]))
}

const noticed = new Set<unknown>()

type Listener = (state: unknown, fact: Readonly<Record<string, unknown>>, model: unknown) => unknown

/** The invariant, but it sees tampered responses, and its violations are only noted. */
function deceived(tampering: (typeof tamperings)[number]): AnyInvariant {
  const invariant = invariants.find(({ name }) => name === tampering.name)!
  const original = (invariant.on as Record<string, Listener>)[tampering.fact]!
  const listener: Listener = (state, fact, model) => {
    const part = 'response' in fact ? 'response' : 'body'
    const outcome = original(state, { ...fact, [part]: tampered(fact[part], tampering.field) }, model)
    if (outcome !== undefined && outcome !== true) noticed.add(tampering)
  }
  return { ...invariant, on: { ...invariant.on, [tampering.fact]: listener } }
}

let result: RunResult

beforeAll(async () => {
  const send = { atMs: 0, actor: 'writer', kind: 'send-idempotent', topic: 'orders', partition: 0, count: 12 }
  const requests = Array.from({ length: 8 * inspectedApis.length }, (_, variant) => ({
    atMs: 500,
    actor: 'inspector',
    kind: 'request',
    topic: '',
    partition: 0,
    count: 1,
    request: { api: inspectedApis[variant % inspectedApis.length]!, variant },
  })).filter(({ request }) => !(request.api in administration) || request.variant < 2 * inspectedApis.length)
  const plan = faultlessPlan([send, ...requests], { topics: [{ name: 'orders', partitions: 1, settings: {} }] })
  const program = workloadProgram(changingTopics)
  const start: typeof program.start = (context) => ({ ...program.start(context), invariants: tamperings.map(deceived) })
  result = await simulate(plan, immediateHost(), { programs: [{ ...program, start }] })
})

test('the responses of a correct broker violate no invariant', () => {
  expect(result.violations).toEqual([])
})

test.each(tamperings)('$name notices a wrong $field in $fact', (tampering) => {
  expect(noticed.has(tampering)).toBe(true)
})
