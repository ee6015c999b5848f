/** The client with which a test prepares topics and feeds them. */

import { hostsAndPorts } from '../../../src/cli/option-values.ts'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'

/** Connects, and creates topics with these numbers of partitions. The client lives until the process exits. */
export async function clientWithTopics(bootstrap: string, topics: Readonly<Record<string, number>>): Promise<Client> {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: hostsAndPorts(bootstrap), clientId: 'test' })
  const wanted = Object.entries(topics).map(([name, numPartitions]) => ({ name, numPartitions }))
  for (const outcome of await client.createTopics(wanted)) {
    if (outcome.kind === 'failed') throw new Error(outcome.message)
  }
  return client
}
