/**
 * A sustained run on topics that belong to the user. It appends to them, and never changes or deletes them. Its groups begin at
 * their ends, and its records have a header of their own, so that no earlier or foreign record counts as one of them.
 */

import { randomBytes } from 'node:crypto'
import type { Client } from '../../client/client.ts'
import { known } from '../../cluster/cluster-error.ts'
import { counted } from '../../render/figures.ts'
import type { Scenario } from './scenario.ts'
import { partitionsOf, type Share } from './shares.ts'

/**
 * The scenario with the partitions and replicas of the topics, and how that differs from its workload. Rejects if a topic is
 * missing, or if writing to it could remove the user's records.
 */
export async function fittedToTopics(
  client: Client,
  { workload, driver }: Scenario,
  names: readonly string[],
): Promise<Scenario & { readonly deviations: readonly string[] }> {
  const described = await client.describeTopics(names)
  if (described.kind === 'failed')
    throw new Error(`${described.message}; --topics takes existing topics, and creates none`)
  const shapes = described.value.map(({ name, partitions }) => ({
    name,
    partitions: partitions.length,
    replicas: partitions[0]!.replicas.length,
  }))
  const { name: first, partitions, replicas } = shapes[0]!
  const odd = shapes.find((each) => each.partitions !== partitions || each.replicas !== replicas)
  if (odd !== undefined)
    throw new Error(`${first} and ${odd.name} differ in their partitions or replicas; give each a run of its own`)
  for (const { name, configs } of known(await client.describeTopicConfigs(names))) {
    if (configs.get('cleanup.policy')?.includes('compact'))
      throw new Error(`${name} is compacted, so the benchmark's keys could replace your records; use another topic`)
    if (Number(configs.get('retention.bytes') ?? -1) >= 0)
      throw new Error(
        `${name} has retention.bytes, so the load could push your records out; set it to -1, or use another topic`,
      )
  }
  const wanted = workload.partitionsPerTopic
  return {
    workload: { ...workload, partitionsPerTopic: partitions },
    driver: { ...driver, replicas },
    deviations: partitions === wanted ? [] : [`${counted(partitions, 'partition')} in each topic instead of ${wanted}`],
  }
}

/** Moves the groups of a share to the ends of its topics. */
export async function startAtEnds(client: Client, share: Share): Promise<Share> {
  const starts = known(await client.offsets(partitionsOf(share), 'latest'))
  for (const { name, groups } of share.topics) {
    const own = starts.filter(({ topic }) => topic === name)
    for (const group of groups) known(await client.setCommittedOffsets(group, own))
  }
  return { ...share, starts, header: `samsa-bench-${randomBytes(4).toString('hex')}` }
}
