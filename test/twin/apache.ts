/** Apache Kafka as processes, at the feature levels with which it begins a cluster. */

import { join } from 'node:path'
import { ended, started } from '../support/processes/commands.ts'
import { CLUSTER_ID, type MoreSettings, portWithPlaceAbove, type RunningBroker, SETTINGS } from './broker.ts'
import { startTwinCluster } from './cluster/start.ts'

/**
 * What only Apache Kafka has: commits without a pause, and housekeeping that begins before there is a topic. One that begins
 * later is seen by sequences; one that never begins removes no deleted logs, whose files stay open until there are no more
 * available: NOT_LEADER_OR_FOLLOWER is then the answer for every new partition.
 */
const OWN_SETTINGS = {
  'controller.quorum.append.linger.ms': '0',
  'log.initial.task.delay.ms': '1',
  'num.io.threads': '4',
  'num.network.threads': '2',
}

/** Starts a node alone in `directory`, which must be empty. */
export async function startApache(script: string, directory: string, more?: MoreSettings): Promise<RunningBroker> {
  const port = await portWithPlaceAbove()
  return startNode(script, directory, port, { ...SETTINGS, ...more?.(port) })
}

/** Each node gets a folder in `directory`. */
export function startApacheCluster(script: string, directory: string): Promise<RunningBroker> {
  return startTwinCluster((port, settings) =>
    startNode(script, join(directory, `node-${settings['node.id']}`), port, settings),
  )
}

async function startNode(
  script: string,
  directory: string,
  port: number,
  settings: Readonly<Record<string, string>>,
): Promise<RunningBroker> {
  const sets = Object.entries({ ...OWN_SETTINGS, ...settings }).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  const broker = await started(
    script,
    ['broker', directory, '--keep', '--port', String(port), '--cluster-id', CLUSTER_ID, ...sets],
    /^ready/m,
  )
  const logDirectory = dataIn(directory)
  return { name: 'Apache Kafka', port, logDirectory, stop: () => ended(broker, 'SIGTERM') }
}

function dataIn(directory: string): string {
  return join(directory, 'broker-1', 'data')
}
