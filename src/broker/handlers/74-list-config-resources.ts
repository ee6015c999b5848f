/**
 * ListConfigResources (key 74), versions 0 to 1: lists the resources whose configs can be described.
 *
 * Version 0 lists only client metrics (KIP-714). Version 1 lists all types (KIP-1142). A group
 * is listed if it has configs of its own.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { handler } from './services.ts'

const ALL_TYPES: readonly number[] = [
  ...[
    CONFIG_RESOURCE.topic,
    CONFIG_RESOURCE.broker,
    CONFIG_RESOURCE.brokerLogger,
    CONFIG_RESOURCE.clientMetrics,
    CONFIG_RESOURCE.group,
  ],
]

const needs = { required: ['Cluster:DescribeConfigs'] } as const

export const handleListConfigResources = handler(
  apis.listConfigResources,
  needs,
  ({ image }, { apiVersion }, request, answer) => {
    const known = apiVersion === 0 ? [CONFIG_RESOURCE.clientMetrics] : ALL_TYPES
    const types = request.resourceTypes.length === 0 ? known : [...new Set(request.resourceTypes)]
    if (!types.every((type) => known.includes(type))) {
      return answer({ errorCode: errorCode.UNSUPPORTED_VERSION, configResources: [] })
    }
    const configResources = types.flatMap((resourceType) =>
      namesOf(image, resourceType).map((resourceName) => ({ resourceType, resourceName })),
    )
    answer({ errorCode: errorCode.NONE, configResources })
  },
)

function namesOf(image: MetadataImage, type: number): readonly string[] {
  if (type === CONFIG_RESOURCE.topic) return [...image.topics()].map(({ name }) => name)
  if (type === CONFIG_RESOURCE.group || type === CONFIG_RESOURCE.clientMetrics) return image.resourcesWithSettings(type)
  return [...image.brokers()].filter(({ fenced }) => !fenced).map(({ brokerId }) => String(brokerId))
}
