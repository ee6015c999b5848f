/** Follows the greedy tenant's client instances. Each has one connection, and asks again only when its subscription is refused. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import { GREEDY_TENANT } from '../../facts/tenants.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { checkCode, checkEquals } from '../responses/codes.ts'

const INTERVAL_MS_MAX = 300_000

type Subscription = readonly [intervalMs: number, ...metrics: string[]]

interface Instance {
  readonly subscription: Subscription
  /** The last accepted push. */
  pushed?: { readonly sentUs: number; readonly respondedUs: number; readonly imageEnd: number }
}

export const metricsFollowSubscriptions = protocolRule<Map<number, Instance>>(
  'S42 client metrics follow subscriptions',
  {
    statement:
      'A client is asked for the metrics of all subscriptions that match it, at the shortest of their intervals. A push is accepted exactly if its subscription is current and that interval has passed.',
    source: 'KIP-714',
    scope: 'node',
    initial: () => new Map(),
    // A snapshot may count as a change of the subscriptions, after which an instance starts again.
    SnapshotLoaded: (instances) => instances.clear(),
    Served(instances, fact, model) {
      const { api, clientId, connection } = fact.request
      const instance = instances.get(connection)
      if (api === apis.pushTelemetry) return instance && checkPush(instance, fact, model)
      if (api !== apis.getTelemetrySubscriptions || clientId !== GREEDY_TENANT) return undefined
      const response = fact.body as Decoded<typeof apis.getTelemetrySubscriptions.response>
      if (response.errorCode !== errorCode.NONE) return checkCode(api.name, response.errorCode, [])
      const subscription = [response.pushIntervalMs, ...response.requestedMetrics.toSorted()] as const
      instances.set(connection, { subscription })
      const expected = model.metadataHistory.since(fact.imageEnd).map(subscriptionIn)
      return checkEquals(`${api.name}, as interval and metrics,`, subscription, expected)
    },
  },
)

function checkPush(instance: Instance, { node: id, request, body, imageEnd }: FactOf<'Served'>, model: Model): Outcome {
  const { subscription, pushed } = instance
  const { errorCode: code } = body as Decoded<typeof apis.pushTelemetry.response>
  if (code === errorCode.NONE) instance.pushed = { sentUs: request.atUs, respondedUs: model.nowUs, imageEnd }
  const node = model.node(id)
  const [intervalMs] = subscription
  const areCurrent = model.metadataHistory
    .since(imageEnd)
    .map((state) => subscriptionIn(state).join() === subscription.join())
  const versions = model.metadataHistory
    .since(pushed?.imageEnd ?? imageEnd)
    .map((state) => JSON.stringify(allIn(state)))
  // The broker's times are rounded to milliseconds.
  const mayBeDue = !pushed || new Set(versions).size > 1 || node.mayHaveWaited(pushed.sentUs, (intervalMs - 1) * 1000)
  const mayBeEarly =
    !!pushed && !node.hasWaited(pushed.respondedUs, (intervalMs + 1) * 1000 + model.nowUs - request.atUs)
  const possible = codesIf({
    NONE: areCurrent.includes(true) && mayBeDue,
    THROTTLING_QUOTA_EXCEEDED: areCurrent.includes(true) && mayBeEarly,
    UNKNOWN_SUBSCRIPTION_ID: areCurrent.includes(false),
  })
  return checkCode(`PushTelemetry for the interval and metrics ${subscription.join(', ')}`, code, possible)
}

function allIn(state: PastState): readonly Readonly<Record<string, string>>[] {
  const type = CONFIG_RESOURCE.clientMetrics
  return state.configured(type).map((name) => Object.fromEntries(state.configsOf(name, type)))
}

/** The subscriptions of plans match only on the client id. */
function subscriptionIn(state: PastState): Subscription {
  const matching = allIn(state).filter(({ match = '.*' }) =>
    new RegExp(`^${match}$`).test(`client_id=${GREEDY_TENANT}`),
  )
  const metrics = new Set(matching.flatMap((each) => each['metrics']?.split(',') ?? []))
  const intervalMs = Math.min(INTERVAL_MS_MAX, ...matching.map((each) => Number(each['interval.ms'] ?? Infinity)))
  return [intervalMs, ...(metrics.has('*') ? ['*'] : [...metrics].sort())]
}
