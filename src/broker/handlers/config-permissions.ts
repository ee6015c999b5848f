/** The permissions that the configs of a resource need: on the topic or group itself, and otherwise on the cluster. */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { Access } from '../authorization/access.ts'
import type { ConfigResource } from '../controller/config-change.ts'
import { type Denial, denialOf } from './needs.ts'

type Operation = 'DescribeConfigs' | 'AlterConfigs'

/** Brokers, broker loggers and client metrics. */
const OF_CLUSTER: readonly number[] = [CONFIG_RESOURCE.broker, 8, 16]

/** Returns the error if the operation is not allowed. An unknown type of resource is left to the validation. */
export function configDenial<Asked extends Operation>(
  access: Access<`${'Topic' | 'Group' | 'Cluster'}:${NoInfer<Asked>}`>,
  operation: Asked,
  { resourceType, resourceName }: ConfigResource,
): Denial | undefined {
  const type =
    resourceType === CONFIG_RESOURCE.topic ? 'Topic' : resourceType === CONFIG_RESOURCE.group ? 'Group' : 'Cluster'
  if (type === 'Cluster' && !OF_CLUSTER.includes(resourceType)) return undefined
  const permission = `${type}:${operation}` as const
  return access.allows(permission, type === 'Cluster' ? CLUSTER_NAME : resourceName) ? undefined : denialOf(permission)
}
