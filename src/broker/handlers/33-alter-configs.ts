/**
 * AlterConfigs (key 33), versions 0 to 2: replaces all configs of a resource with the given ones.
 *
 * It exists for old clients. Two clients that change different configs overwrite each other, which
 * IncrementalAlterConfigs avoids (KIP-339).
 */

import { apis } from '../../protocol/apis.ts'
import type { AlterConfigsRequest } from '../../protocol/messages/33-alter-configs.ts'
import { alterConfigs } from '../controller/configs.ts'
import { type Alter, alterResources } from './altered-resources.ts'
import { configDenial } from './config-permissions.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Topic:AlterConfigs', 'Group:AlterConfigs', 'Cluster:AlterConfigs'] } as const

export const handleAlterConfigs = handler(apis.alterConfigs, needs, (services, context, request, answer) => {
  const alter: Alter<AlterConfigsRequest> = ({ resources, validateOnly }, done) => {
    const checked = resources.map((each) => ({ ...each, denial: configDenial(context.access, 'AlterConfigs', each) }))
    alterConfigs(services.controller, checked, validateOnly, done)
  }
  alterResources(services, context, { api: apis.alterConfigs, request, alter }, answer)
})
