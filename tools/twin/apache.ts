/** Apache Kafka as processes, at the feature levels with which it begins a cluster. */

import { join } from 'node:path'
import { ended, started } from '../../test/support/processes/commands.ts'
import { CLUSTER_ID, type MoreSettings, portWithPlaceAbove, type RunningBroker, SETTINGS } from './broker.ts'
import { startTwinCluster } from './cluster/start.ts'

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
  const sets = Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`])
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
