/**
 * AlterConfigs (key 33), versions 0 to 2: replaces all configs of a resource with the given ones.
 *
 * It exists for old clients. Two clients that change different configs overwrite each other, which
 * IncrementalAlterConfigs avoids (KIP-339).
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION } from '../../protocol/constants.ts'
import { alterResources } from './altered-resources.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Topic:AlterConfigs', 'Group:AlterConfigs', 'Cluster:AlterConfigs'] } as const

export const handleAlterConfigs = handler(apis.alterConfigs, needs, (services, context, request, answer) => {
  const alterations = request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    changes: configs.map(({ name, value }) => ({ name, value, operation: CONFIG_OPERATION.set })),
    replacesAll: true,
  }))
  alterResources(services, context, { api: apis.alterConfigs, request, alterations }, answer)
})
