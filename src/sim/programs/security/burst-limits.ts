/** The administrator's part of a burst. It sets the limit, tries a bad value, changes a subscription half way, and removes the limit. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { GREEDY_ADDRESS, GREEDY_TENANT } from '../../facts/tenants.ts'
import { CONNECTION_RATES } from '../../model/security/connection-delays.ts'
import type { Plan } from '../../plan/plan.ts'
import { BURST_MS, type BurstStep } from '../../plan/security.ts'
import type { Machine } from '../program.ts'
import { insist, send } from './administrator.ts'
import { type RawRequest, rawRequest } from './raw-connection.ts'

/** The tenant goes on for this long without its limit. */
const UNLIMITED_MS = 500

export async function limitBurst(machine: Machine, plan: Plan, step: BurstStep): Promise<void> {
  const { atMs, broker, of, perSecond } = step
  await machine.sleepUntil(atMs)
  const outcomes = await send(machine, plan, broker, [limitRequest(step, perSecond), limitRequest(step, -1)])
  machine.log(
    `sets the limit "${of}" to ${perSecond} per second, and then to -1: ${outcomes.map(outcomeOf).join(', ')}`,
  )
  if (of === 'metrics') {
    await machine.sleepUntil(atMs + BURST_MS / 2)
    await send(machine, plan, broker, furtherSubscriptions(step))
  }
  await machine.sleepUntil(atMs + BURST_MS - UNLIMITED_MS)
  // Only the limits that the workload shares must go.
  if (of in CONNECTION_RATES) await insist(machine, plan, limitRequest(step, null))
  else await send(machine, plan, broker, [limitRequest(step, null)])
}

/** Null removes the limit. */
function limitRequest({ of }: BurstStep, perSecond: number | null): RawRequest {
  const quota = (entityType: string, entityName: string, key: string) => {
    const ops = [{ key, value: perSecond ?? 0, remove: perSecond === null }]
    return rawRequest(apis.alterClientQuotas, {
      entries: [{ entity: [{ entityType, entityName }], ops }],
      validateOnly: false,
    })
  }
  if (of === 'mutations') return quota('client-id', GREEDY_TENANT, 'controller_mutation_rate')
  if (of === 'address') return quota('ip', GREEDY_ADDRESS, 'connection_creation_rate')
  if (of !== 'metrics') return alter(CONFIG_RESOURCE.broker, '', { [CONNECTION_RATES[of]]: perSecond })
  const values = {
    'interval.ms': perSecond && Math.round(1000 / perSecond),
    metrics: perSecond && 'producer.,consumer.',
  }
  return alter(CONFIG_RESOURCE.clientMetrics, 'everybody', values)
}

/** The second matches only a part of the tenant's client id, so it does not apply. */
function furtherSubscriptions({ id }: BurstStep): readonly RawRequest[] {
  const resourceType = CONFIG_RESOURCE.clientMetrics
  const resources = [{ resourceType, resourceName: 'everybody', configurationKeys: null }]
  return [
    alter(resourceType, 'tenants', { metrics: id % 2 === 0 ? '*' : 'admin.,consumer.', match: 'client_id=tenant-.*' }),
    alter(resourceType, 'nobody', { metrics: 'streams.', 'interval.ms': 100, match: 'client_id=tenant' }),
    rawRequest(apis.describeConfigs, { resources }),
    rawRequest(apis.listConfigResources, {}, id % 2),
  ]
}

function alter(
  resourceType: number,
  resourceName: string,
  values: Readonly<Record<string, string | number | null>>,
): RawRequest {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value: value === null ? null : String(value),
    configOperation: value === null ? CONFIG_OPERATION.delete : CONFIG_OPERATION.set,
  }))
  return rawRequest(apis.incrementalAlterConfigs, {
    resources: [{ resourceType, resourceName, configs }],
    validateOnly: false,
  })
}
