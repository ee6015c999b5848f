/** IncrementalAlterConfigs (key 44), versions 0 to 1: changes individual configs of a resource (KIP-339). */

import { apis } from '../../protocol/apis.ts'
import type { IncrementalAlterConfigsRequest } from '../../protocol/messages/44-incremental-alter-configs.ts'
import { incrementalAlterConfigs } from '../controller/configs.ts'
import { type Alter, alterResources } from './altered-resources.ts'
import { configDenial } from './config-permissions.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Topic:AlterConfigs', 'Group:AlterConfigs', 'Cluster:AlterConfigs'] } as const

export const handleIncrementalAlterConfigs = handler(
  apis.incrementalAlterConfigs,
  needs,
  (services, context, request, answer) => {
    const alter: Alter<IncrementalAlterConfigsRequest> = ({ resources, validateOnly }, done) => {
      const alterations = resources.map(({ resourceType, resourceName, configs }) => ({
        resourceType,
        resourceName,
        denial: configDenial(context.access, 'AlterConfigs', { resourceType, resourceName }),
        changes: configs.map(({ name, configOperation: operation, value }) => ({ name, operation, value })),
      }))
      incrementalAlterConfigs(services.controller, alterations, validateOnly, done)
    }
    alterResources(services, context, { api: apis.incrementalAlterConfigs, request, alter }, answer)
  },
)
