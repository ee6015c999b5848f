/** One node that has `size` of everything that a request can ask about, and requests to it that are built from their schemas. */

import { STANDARD_AUTHORIZER } from '../../../../../src/broker/config/authorizer-settings.ts'
import { handlersOf } from '../../../../../src/broker/handlers/table.ts'
import { BrokerCluster } from '../../../../../src/properties/fixtures/broker-cluster.ts'
import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import type { Fields } from '../../../../../src/protocol/field.ts'
import { decodeResponse, encodeRequest } from '../../../../../src/protocol/headers.ts'
import { firstError } from '../../../../../src/protocol/response-outcome.ts'
import { hasVersion } from '../../../../../src/protocol/schema.ts'
import { uuidFromBytes } from '../../../../../src/protocol/uuid.ts'
import { FrameClient } from '../../../../../tools/soak/extremes/frame-client.ts'
import { addressOf } from '../../../../../tools/soak/extremes/test-cluster.ts'
import { countedSteps } from './counted-steps.ts'
import { commonValues, SAMPLES, type Values } from './samples.ts'

/** A request in which one list is long. Every other list has one entry. */
export interface LongList {
  readonly api: Api
  readonly version: number
  /** The names of the list and of those around it, outermost first. */
  readonly path: readonly string[]
  readonly length: number
  /** Whether the entries are equal. Otherwise the field that identifies them differs. */
  readonly repeats: boolean
  /** Values by field name, which replace those of the sample. */
  readonly values?: Values
  /** A field around the list that gets a very long string. */
  readonly longName?: string | undefined
}

const SETTINGS = {
  'authorizer.class.name': STANDARD_AUTHORIZER,
  'allow.everyone.if.no.acl.found': 'true',
  'auto.create.topics.enable': 'false',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
}
const IDENTIFYING =
  /^(name|topic|topicName|principalFilter|resourceName|index|partition.*|.*Id|key|feature|entityName)$/

export class CrowdedBroker {
  readonly cluster: BrokerCluster
  readonly #client: FrameClient
  #common: Values = {}

  constructor(cluster: BrokerCluster) {
    this.cluster = cluster
    this.#client = new FrameClient(cluster.clientWorld.network)
  }

  static async start(size: number): Promise<CrowdedBroker> {
    const broker = new CrowdedBroker(await BrokerCluster.start({ brokers: 1, settings: SETTINGS, checksState: false }))
    await broker.#fill(size)
    return broker
  }

  /** Returns the counted steps, the size of the response and its first error. */
  async send(list: LongList) {
    const { api, version } = list
    const values = { ...this.#common, ...SAMPLES[api.name], ...list.values }
    const request = encodeRequest(api, version, 1, 'test', structure(api.request.fields, list, values) as never)
    const address = addressOf(1, handlersOf('broker').has(api.key) ? 'broker' : 'controller')
    let response: Uint8Array | undefined
    const steps = await countedSteps(async () => {
      this.#client.send(address, request, (frame) => {
        response = frame?.slice()
      })
      await this.cluster.until(`${api.name} has a response`, () => response !== undefined)
    })
    const { body } = decodeResponse(api, version, response!)
    return { steps, bytes: response!.length, error: firstError(body), body }
  }

  async #fill(size: number): Promise<void> {
    const { cluster } = this
    await cluster.run(cluster.client.createTopics([{ name: 'orders', numPartitions: size, replicationFactor: 1 }]))
    await cluster.pass(1000)
    this.#common = commonValues(cluster.broker(1).image)
    const fill = async (api: Api, path: readonly string[], values: Values = {}): Promise<void> => {
      const list = { api, version: api.versions.max, path, length: size, repeats: false, values }
      // The first attempts create an internal topic, and wait for its coordinator.
      for (let attempt = 0; (await this.send(list)).error !== 0; attempt++) {
        if (attempt === 10) throw new Error(`${api.name} has failed with ${(await this.send(list)).error}`)
        await cluster.pass(300)
      }
    }
    await fill(apis.findCoordinator, [], { keyType: 0 })
    await fill(apis.findCoordinator, [], { keyType: 1 })
    await fill(apis.createAcls, ['creations'])
    await fill(apis.writeTxnMarkers, ['markers'])
    await fill(apis.offsetCommit, ['topics', 'partitions'])
    await fill(apis.joinGroup, ['protocols'], {
      groupId: 'classic',
      rebalanceTimeoutMs: 3_600_000,
      metadata: new Uint8Array(16 * size),
    })
    await fill(apis.consumerGroupHeartbeat, ['subscribedTopicNames'])
    await fill(apis.shareGroupHeartbeat, ['subscribedTopicNames'])
    await cluster.pass(2000)
    await fill(apis.initializeShareGroupState, ['topics', 'partitions'], SAMPLES['ReadShareGroupState'])
    await fill(apis.writeShareGroupState, ['topics', 'partitions', 'stateBatches'])
    await fill(apis.initProducerId, [], { producerId: -1, producerEpoch: -1, transactionTimeoutMs: 900_000 })
    await fill(apis.addPartitionsToTxn, ['transactions', 'topics', 'partitions'])
  }
}

/** `at` makes the structure differ from those with another `at`. */
function structure(fields: Fields, list: LongList, values: Values, at = 0): Values {
  const present = Object.entries(fields).filter(([, { versions }]) => hasVersion(versions, list.version))
  const identifying = present.find(([name]) => IDENTIFYING.test(name))?.[0]
  const entries = present.map(([name, field]) => {
    const { type } = field
    const given = values[name]
    const isOnPath = name === list.path[0]
    if (name === list.longName && list.path.length > 0) return [name, 'x'.repeat(32_000)]
    if (typeof given === 'function') return [name, given(at)]
    if (type.kind !== 'array')
      return [name, name === identifying ? varied(given ?? field.default, at) : or(given, field)]
    if (!isOnPath && (given === null || Array.isArray(given))) return [name, given]
    const inner = { ...list, path: isOnPath ? list.path.slice(1) : [] }
    const length = isOnPath && inner.path.length === 0 ? list.length : 1
    const { of } = type
    const entry = (index: number) =>
      typeof of === 'string'
        ? varied(typeof given === 'object' || given === undefined ? values[of] : given, of === 'int8' ? 0 : index)
        : structure(of, inner, values, index)
    return [name, Array.from({ length }, (_, index) => entry(list.repeats ? 0 : index))]
  })
  return Object.fromEntries(entries)
}

function or(given: unknown, field: Fields[string]): unknown {
  return given === undefined ? field.default : given
}

function varied(value: unknown, at: number): unknown {
  if (at === 0) return value
  if (typeof value === 'number') return value + at
  const isUuid = /^[\w-]{22}$/.test(String(value))
  return isUuid
    ? uuidFromBytes(Uint8Array.from({ length: 16 }, (_, index) => at >> (8 * (index % 2))))
    : `${value}-${at}`
}
