/** IncrementalAlterConfigs (key 44), versions 0 to 1: changes individual configs of a resource (KIP-339). */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { alterResources } from './altered-resources.ts'
import { denialOf } from './needs.ts'
import { handler } from './services.ts'

/** As in Kafka, the log levels of a controller need ClusterAction instead of AlterConfigs. */
const needs = {
  perResource: ['Topic:AlterConfigs', 'Group:AlterConfigs', 'Cluster:AlterConfigs', 'Cluster:ClusterAction'],
} as const

export const handleIncrementalAlterConfigs = handler(
  apis.incrementalAlterConfigs,
  needs,
  (services, context, request, answer) => {
    const alterations = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      changes: configs.map(({ name, configOperation: operation, value }) => ({ name, operation, value })),
    }))
    const controllerLoggerDenial = () =>
      context.access.allows('Cluster:ClusterAction', CLUSTER_NAME) ? undefined : denialOf('Cluster:ClusterAction')
    alterResources(
      services,
      context,
      { api: apis.incrementalAlterConfigs, request, alterations, controllerLoggerDenial },
      answer,
    )
  },
)
