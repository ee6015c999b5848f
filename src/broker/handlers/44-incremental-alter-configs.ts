/** IncrementalAlterConfigs (key 44), versions 0 to 1: changes individual configs of a resource (KIP-339). */

import { apis } from '../../protocol/apis.ts'
import { alterResources } from './altered-resources.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Topic:AlterConfigs', 'Group:AlterConfigs', 'Cluster:AlterConfigs'] } as const

export const handleIncrementalAlterConfigs = handler(
  apis.incrementalAlterConfigs,
  needs,
  (services, context, request, answer) => {
    const alterations = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      changes: configs.map(({ name, configOperation: operation, value }) => ({ name, operation, value })),
    }))
    alterResources(services, context, { api: apis.incrementalAlterConfigs, request, alterations }, answer)
  },
)
