/**
 * The client instances that have asked this broker for their subscription, and the last metrics that each has pushed.
 *
 * Any request creates its instance, because a client may move between brokers. For the same reason, the id of a subscription
 * depends only on its contents and on the instance. An instance starts again when any subscription changes. It is forgotten after
 * three silent intervals, or earlier if memory is short. Nothing is persisted. Source: Kafka's `ClientMetricsManager`; KIP-714.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { PushTelemetryRequest } from '../../protocol/messages/72-push-telemetry.ts'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import { isReservedUuid, type Uuid } from '../../protocol/uuid.ts'
import { CompressionError } from '../../world/codecs.ts'
import type { Job } from '../../world/lanes.ts'
import type { Address } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { aclHost } from '../metadata/ip-address.ts'
import type { TelemetryRules } from './rules.ts'
import { type Requested, Subscriptions } from './subscriptions.ts'

interface ClientMetricsOptions {
  readonly world: World
  readonly settings: BrokerSettings
  readonly image: MetadataImage
  readonly rules: TelemetryRules
}

/** The sender of a request. */
interface Sender {
  readonly clientId: string | null
  readonly remote: Address
  readonly connection?: object | undefined
}

/** What one instance should push. */
export interface Subscribed extends Requested {
  readonly subscriptionId: number
}

/** The last metrics of one instance, as OpenTelemetry's `MetricsData`. They are not validated. */
export interface Push {
  readonly instanceId: Uuid
  readonly clientId: string
  readonly metrics: Uint8Array
}

interface Instance extends Subscribed {
  /** That of the subscriptions from which it was made. */
  readonly version: number
  seenMs: number
  /** From when the next request of each kind is accepted. */
  mayAskMs: number
  mayPushMs: number
  hasTerminated: boolean
  push: Push | undefined
}

const EXPIRY_MS_MIN = 60_000
/** The memory limit for all instances. */
const INSTANCES_BYTES_MAX = 32 * 1024 * 1024
/** What an instance counts without its metrics. It limits their number to Kafka's 16 384. */
const INSTANCE_BYTES = 2048

export class ClientMetrics {
  readonly #options: ClientMetricsOptions
  readonly #subscriptions: Subscriptions
  readonly #software = new WeakMap<object, { readonly name: string; readonly version: string }>()
  /** Least recently seen first. */
  readonly #instances = new Map<Uuid, Instance>()
  #instancesBytes = 0

  constructor(options: ClientMetricsOptions) {
    this.#options = options
    this.#subscriptions = new Subscriptions(options.image, options.world.patterns)
  }

  /** Notes the software that a connection has named in ApiVersions. */
  identify(connection: object, name: string, version: string): void {
    this.#software.set(connection, { name, version })
  }

  /** Returns undefined if the instance asks again within its interval, and without a reason. */
  subscribe(instanceId: Uuid, sender: Sender): Subscribed | undefined {
    const instance = this.#take(instanceId, sender)
    this.#keep(instanceId, instance)
    if (instance.seenMs < instance.mayAskMs) return undefined
    instance.mayAskMs = instance.seenMs + instance.intervalMs
    // Clients spread their first push around the interval, so it may come early.
    instance.mayPushMs = 0
    return instance
  }

  /** Copies the metrics of an acceptable push. Returns its error, or the job that decompresses it. */
  push(request: PushTelemetryRequest, sender: Sender): ErrorCode | Job<ErrorCode> {
    const { clientInstanceId: instanceId, metrics } = request
    if (isReservedUuid(instanceId)) return errorCode.INVALID_REQUEST
    const instance = this.#take(instanceId, sender)
    const codec = COMPRESSIONS[request.compressionType]
    const bytesMax = Math.min(this.#options.settings.value('telemetry.max.bytes'), INSTANCES_BYTES_MAX)
    const refusal =
      admit(instance, request) ?? (codec === undefined ? errorCode.UNSUPPORTED_COMPRESSION_TYPE : undefined)
    if (refusal === errorCode.UNKNOWN_SUBSCRIPTION_ID || refusal === errorCode.UNSUPPORTED_COMPRESSION_TYPE)
      instance.mayAskMs = 0
    this.#keep(instanceId, instance)
    if (refusal !== undefined) return refusal
    if (metrics.length > bytesMax) return errorCode.TELEMETRY_TOO_LARGE
    const store = (plain: Uint8Array) => this.#store(instanceId, sender, plain)
    if (codec === undefined || codec === 'none' || metrics.length === 0) return store(metrics)
    return this.#options.world.lanes.start(sender.connection ?? sender, metrics.length, function* (codecs) {
      const plain = yield* codecs.decompress(codec, metrics, bytesMax)
      if (!(plain instanceof CompressionError)) return store(plain.bytes)
      return plain.code === 'TOO_LARGE' ? errorCode.TELEMETRY_TOO_LARGE : errorCode.INVALID_RECORD
    })
  }

  /** The last push of each instance that has not expired, most recently seen first. */
  pushes(): readonly Push[] {
    const nowMs = this.#nowMs
    return [...this.#instances.values()].flatMap((each) => (hasExpired(each, nowMs) ? [] : (each.push ?? []))).reverse()
  }

  get #nowMs(): number {
    return Math.floor(this.#options.world.clock.monotonicUs() / 1000)
  }

  /** The instance may have been forgotten while its metrics were decompressed. */
  #store(instanceId: Uuid, { clientId }: Sender, metrics: Uint8Array): ErrorCode {
    const instance = this.#instances.get(instanceId)
    if (
      instance !== undefined &&
      instance.metrics.length > 0 &&
      this.#options.settings.value('client.metrics.enable')
    ) {
      this.#forget(instanceId, instance)
      instance.push = { instanceId, clientId: clientId ?? '', metrics: new Uint8Array(metrics) }
      this.#keep(instanceId, instance)
    }
    return errorCode.NONE
  }

  /** Removes an instance from the table, or creates it. Its size may change until `#keep` puts it back. */
  #take(instanceId: Uuid, sender: Sender): Instance {
    const seenMs = this.#nowMs
    const version = this.#subscriptions.refresh()
    const known = this.#instances.get(instanceId)
    if (known !== undefined) {
      this.#forget(instanceId, known)
      const isOutdated = known.version !== version && this.#options.rules.followsSubscriptions
      if (!isOutdated && !hasExpired(known, seenMs)) return Object.assign(known, { seenMs })
    }
    const subscribed = this.#match(instanceId, sender)
    return { version, seenMs, mayAskMs: 0, mayPushMs: 0, hasTerminated: false, push: undefined, ...subscribed }
  }

  #match(instanceId: Uuid, { clientId, remote, connection }: Sender): Subscribed {
    const software = connection && this.#software.get(connection)
    const requested = this.#subscriptions.requestedOf({
      client_instance_id: instanceId,
      client_id: clientId ?? '',
      client_software_name: software?.name || 'unknown',
      client_software_version: software?.version || 'unknown',
      client_source_address: aclHost(remote.host),
      client_source_port: String(remote.port),
    })
    const bytes = encodeUtf8(JSON.stringify([instanceId, requested]))
    return { subscriptionId: this.#options.world.codecs.crc32c(bytes, 0, bytes.length) | 0, ...requested }
  }

  /** Forgets expired instances, and further ones as long as this one does not fit. */
  #keep(instanceId: Uuid, instance: Instance): void {
    this.#instancesBytes += bytesOf(instance)
    for (const [id, other] of this.#instances) {
      if (this.#instancesBytes <= INSTANCES_BYTES_MAX && !hasExpired(other, instance.seenMs)) break
      this.#forget(id, other)
    }
    this.#instances.set(instanceId, instance)
  }

  #forget(instanceId: Uuid, instance: Instance): void {
    this.#instances.delete(instanceId)
    this.#instancesBytes -= bytesOf(instance)
  }
}

/** Notes the time of a push, and returns its error if the instance may not send it. The last push may come early. */
function admit(instance: Instance, { terminating, subscriptionId }: PushTelemetryRequest): ErrorCode | undefined {
  if (instance.hasTerminated) return errorCode.INVALID_REQUEST
  if (instance.seenMs < instance.mayPushMs && !terminating) return errorCode.THROTTLING_QUOTA_EXCEEDED
  instance.hasTerminated = terminating
  instance.mayAskMs = instance.mayPushMs = instance.seenMs + instance.intervalMs
  return subscriptionId === instance.subscriptionId ? undefined : errorCode.UNKNOWN_SUBSCRIPTION_ID
}

function hasExpired({ seenMs, intervalMs }: Instance, nowMs: number): boolean {
  return nowMs - seenMs > Math.max(3 * intervalMs, EXPIRY_MS_MIN)
}

/** The prefixes are shared with the subscriptions, so each costs only a reference. */
function bytesOf({ metrics, push }: Instance): number {
  return INSTANCE_BYTES + 8 * metrics.length + (push === undefined ? 0 : push.metrics.length + 2 * push.clientId.length)
}
