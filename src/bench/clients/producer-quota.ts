/** Finds the quota that may hold real producers back. Most of them obey a broker's throttling without reporting it. */

import { Client } from '../../client/client.ts'
import type { World } from '../../world/world.ts'
import type { TargetAccess } from '../targets/target.ts'
import { BENCH_CLIENT_ID } from '../targets/target.ts'

/** The client ids of the built-in drivers. */
const CLIENT_IDS = /^(kafkajs|rdkafka|samsa-bench|producer-\d+)$/
const TIMEOUT_MS = 5_000

/** In bytes per second and broker. Undefined if there is none, or if the user may not list quotas. */
export async function producerQuota(
  world: World,
  { address, security = {}, clientId = BENCH_CLIENT_ID }: TargetAccess,
  user: string | undefined,
): Promise<number | undefined> {
  const options = { bootstrap: [address], security, clientId, defaultApiTimeoutMs: TIMEOUT_MS }
  const client = new Client(world, options)
  const outcome = await client.describeQuotas().finally(() => client.close())
  if (outcome.kind === 'failed') return undefined
  const rates = outcome.value
    .filter(({ entity }) => typeof entity.user !== 'string' || entity.user === (user ?? 'ANONYMOUS'))
    .filter(({ entity }) => typeof entity.clientId !== 'string' || CLIENT_IDS.test(entity.clientId))
    .flatMap(({ quotas }) => quotas['producer_byte_rate'] ?? [])
  return rates.length === 0 ? undefined : Math.min(...rates)
}
