/** samsa, in this process: on the machine's sockets, its disk in memory. */

import { Broker } from '../../src/broker/broker.ts'
import { chosenLevels, formatDirectory } from '../../src/broker/format.ts'
import { createRealWorld, MemoryStorage } from '../../src/real/world.ts'
import {
  CLUSTER_ID,
  listenersAt,
  type MoreSettings,
  portWithPlaceAbove,
  type RunningBroker,
  SETTINGS,
} from './broker.ts'
import { startTwinCluster } from './cluster/start.ts'

/** More than any run writes. */
const DISK_BYTES = 2 ** 40

/** Starts a node alone. */
export async function startSamsa(more?: MoreSettings): Promise<RunningBroker> {
  const port = await portWithPlaceAbove()
  return startNode(port, { ...SETTINGS, ...listenersAt(port), ...more?.(port) })
}

export function startSamsaCluster(): Promise<RunningBroker> {
  return startTwinCluster(startNode)
}

async function startNode(port: number, settings: Readonly<Record<string, string>>): Promise<RunningBroker> {
  const world = createRealWorld({
    directory: new MemoryStorage(DISK_BYTES),
    onHalt: (reason) => {
      throw reason
    },
  })
  const logDirectory = '/logs'
  await formatDirectory(world, {
    nodeId: Number(settings['node.id']),
    clusterId: CLUSTER_ID,
    levels: chosenLevels('4.4', new Map()),
  })
  const broker = await Broker.start(world, {
    listen: { host: '127.0.0.1', port },
    clusterId: CLUSTER_ID,
    settings,
    logDirectoryPath: logDirectory,
  })
  const stop = async (): Promise<void> => {
    await broker.stop()
    world.close()
  }
  return { name: 'samsa', port, logDirectory, stop }
}
