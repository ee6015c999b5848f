/**
 * ApiVersions (key 18), versions 0 to 5: lists the supported APIs and the finalized features.
 *
 * An unknown version gets a version 0 response with UNSUPPORTED_VERSION and the range of this API alone, so that the
 * client can fall back (KIP-511). From version 3, the client's software name and version are validated. Produce is
 * advertised from version 0 although 3 is the lowest accepted, because librdkafka derives features from that range
 * (KAFKA-18659). From version 5, a client may name the broker that it expects, and must bootstrap again if it reached
 * another one (KIP-1242). As in Kafka, controller listeners do not check that.
 *
 * APIs without a handler are not listed. Neither are unsupported features, even if finalized, because clients would
 * rely on them. Clients before version 4 cannot parse features whose minimum level is 0 (KAFKA-17492). The APIs of client
 * metrics are listed only with `client.metrics.enable`.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ApiVersionsResponseInput } from '../../protocol/messages/18-api-versions.ts'
import { controllerListenerNames } from '../config/node-listeners.ts'
import { SERVED_FEATURES } from '../metadata/features.ts'
import { KRAFT_VERSION } from '../quorum/kraft-version.ts'
import { kraftVersionOf } from '../quorum/voters/voter-set.ts'
import { telemetryHandlers } from './71-telemetry.ts'
import { type Handler, handler, type Services } from './services.ts'

const needs = { openBecause: 'clients send it before they authenticate' } as const

/** Creates the handler. `servedApis` returns every API that has a handler, including this one, ordered by key. */
export function apiVersionsHandler(servedApis: () => readonly Api[]): Handler {
  return handler(apis.apiVersions, needs, (services, { apiVersion, listener, connection }, request, answer) => {
    const { clientSoftwareName, clientSoftwareVersion, clusterId, nodeId } = request
    const isNamed = apiVersion < 3 || (isSoftwareWord(clientSoftwareName) && isSoftwareWord(clientSoftwareVersion))
    if (!isNamed || (clusterId === null) !== (nodeId === -1)) {
      return answer({ errorCode: errorCode.INVALID_REQUEST, apiKeys: [] })
    }
    const isMisrouted = clusterId !== null && (clusterId !== services.clusterId || nodeId !== services.nodeId)
    if (isMisrouted && !controllerListenerNames(services.settings).includes(listener)) {
      return answer({ errorCode: errorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] })
    }
    if (connection !== undefined) services.clientMetrics.identify(connection, clientSoftwareName, clientSoftwareVersion)
    const hidden = services.settings.value('client.metrics.enable') ? [] : telemetryHandlers.map(({ api }) => api)
    answer({
      errorCode: errorCode.NONE,
      apiKeys: servedApis()
        .filter((api) => !hidden.includes(api))
        .map(range),
      supportedFeatures: SERVED_FEATURES.filter(({ min }) => min > 0 || apiVersion >= 4).map(({ name, min, max }) => ({
        name,
        minVersion: min,
        maxVersion: max,
      })),
      finalizedFeaturesEpoch: services.image.endOffset - 1,
      finalizedFeatures: finalizedLevels(services)
        .filter(([name]) => SERVED_FEATURES.some((served) => served.name === name))
        .map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level })),
    })
  })
}

/** The version 0 response to a request of an unknown version. */
export function unsupportedApiVersions(): ApiVersionsResponseInput {
  return { errorCode: errorCode.UNSUPPORTED_VERSION, apiKeys: [range(apis.apiVersions)] }
}

function finalizedLevels({ image, quorum }: Services): readonly (readonly [string, number])[] {
  const level = kraftVersionOf(quorum.voterSetBefore(image.endOffset))
  return level === 0 ? [...image.features()] : [...image.features(), [KRAFT_VERSION, level]]
}

function range({ key, advertised }: Pick<Api, 'key' | 'advertised'>) {
  return { apiKey: key, minVersion: advertised.min, maxVersion: advertised.max }
}

function isSoftwareWord(word: string): boolean {
  return /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/.test(word)
}
