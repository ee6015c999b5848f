/**
 * GetTelemetrySubscriptions (key 71) and PushTelemetry (key 72), version 0: clients send their own metrics (KIP-714).
 *
 * As in Kafka, they are always served, but advertised only if something receives the metrics. Unlike Kafka, the broker asks for
 * totals instead of deltas, because it keeps only the last push of each client.
 */

import { apis } from '../../protocol/apis.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { errorCode } from '../../protocol/errors.ts'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { newUuid } from '../log/directory/uuids.ts'
import { type Handler, handler } from './services.ts'

/** In order of preference. */
const COMPRESSION_TYPES = (['zstd', 'lz4', 'gzip', 'snappy'] as const).map((codec) => COMPRESSIONS.indexOf(codec))

const needs = { openBecause: 'a client only reports on itself' } as const

export const telemetryHandlers: readonly Handler[] = [
  handler(apis.getTelemetrySubscriptions, needs, ({ world, settings, clientMetrics }, context, request, answer) => {
    const clientInstanceId = request.clientInstanceId === ZERO_UUID ? newUuid(world.random) : request.clientInstanceId
    const subscribed = clientMetrics.subscribe(clientInstanceId, context)
    if (subscribed === undefined) {
      const refusal = errorAnswer(
        apis.getTelemetrySubscriptions,
        context.apiVersion,
        request,
        errorCode.THROTTLING_QUOTA_EXCEEDED,
      )
      return answer({ ...refusal, clientInstanceId: ZERO_UUID })
    }
    answer({
      errorCode: errorCode.NONE,
      clientInstanceId,
      subscriptionId: subscribed.subscriptionId,
      acceptedCompressionTypes: COMPRESSION_TYPES,
      pushIntervalMs: subscribed.intervalMs,
      telemetryMaxBytes: settings.value('telemetry.max.bytes'),
      deltaTemporality: false,
      requestedMetrics: subscribed.metrics,
    })
  }),
  handler(apis.pushTelemetry, needs, ({ clientMetrics }, context, request, answer) => {
    const push = clientMetrics.push(request, context)
    if (typeof push === 'number') return answer({ errorCode: push })
    if (push.outcome !== undefined) return answer({ errorCode: push.outcome.result })
    push.onDone = (code) => answer({ errorCode: code })
    context.whenGone?.(() => push.cancel())
  }),
]
