/**
 * The process of the measured node. It runs one node that leads its quorum, and responds to requests about itself. It
 * exits with its parent, and leaves Ctrl-C to the parent.
 */

import { promisify } from 'node:util'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { Broker } from '../../broker/broker.ts'
import { MetadataImage } from '../../broker/metadata/image.ts'
import { loadSnapshot } from '../../broker/metadata/load-snapshot.ts'
import { takeSnapshot } from '../../broker/metadata/take-snapshot.ts'
import { Observer } from '../../broker/observe/observer.ts'
import { snapshotRules } from '../../broker/quorum/snapshots/rules.ts'
import { snapshotPath } from '../../broker/quorum/snapshots/snapshot-files.ts'
import type { SnapshotId } from '../../broker/quorum/snapshots/snapshot-id.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { serveParent } from '../../real/processes/serve-parent.ts'
import { createRealWorld, MemoryStorage, type RealWorld } from '../../real/world.ts'
import { CLUSTER_ID } from './controller-requests.ts'
import { LoopWatch } from './loop-watch.ts'

export interface NodeOptions {
  /** Null for a disk in memory. */
  readonly directory: string | null
  /** The port of the controller listener. */
  readonly port: number
  readonly roles: 'controller' | 'broker,controller'
}

const HOST = '127.0.0.1'
const storage = new MemoryStorage()
let running: { readonly world: RealWorld; readonly broker: Broker } | undefined
let latest: SnapshotId | undefined
let watch: LoopWatch | undefined
/** Keeps an image alive until it has been measured. */
const kept: { image: MetadataImage | undefined } = { image: undefined }

setFlagsFromString('--expose-gc')
const collect: () => void = runInNewContext('gc')

const functions = {
  start,
  snapshot,
  imageBytes,
  heapBytes,
  /** Watches the event loop from now on. */
  watch(): void {
    watch = new LoopWatch()
  },
  /** Waits until the event loop is idle, and reports how long it was blocked since `watch`. */
  unwatch: () => watch!.end(),
}
export type NodeFunctions = typeof functions

process.on('SIGINT', () => undefined)
serveParent(functions)

/** Starts the node, or restarts it from its disk as after a kill. Returns the ms until the controller is active. */
async function start({ directory, port, roles }: NodeOptions): Promise<number> {
  running?.world.close()
  running = undefined
  const world = createRealWorld({
    directory: directory ?? storage,
    onHalt: (reason) => {
      throw reason
    },
  })
  const settings = {
    'process.roles': roles,
    'controller.quorum.voters': `1@${HOST}:${port}`,
    'broker.session.timeout.ms': '600000',
  }
  const from = performance.now()
  const broker = await Broker.start(world, { listen: { host: HOST, port: 0 }, settings, clusterId: CLUSTER_ID })
  running = { world, broker }
  return performance.now() - from
}

/** Writes a snapshot of the node's image, in the same way as the node's periodic snapshots. */
function snapshot(): Promise<{ readonly ms: number; readonly bytes: number }> {
  const { world, broker } = running!
  const observer = new Observer(world.trace)
  const from = performance.now()
  return new Promise((resolve, reject) => {
    const place = { world, observer, rules: snapshotRules, directory: METADATA_PARTITION }
    latest = takeSnapshot({ ...place, lastContainedTimestamp: Date.now() }, broker.image, (error) => {
      if (error !== undefined) return reject(error)
      const ms = performance.now() - from
      const file = world.disk.open(snapshotPath(METADATA_PARTITION, latest!), { create: false })
      resolve({ ms, bytes: file.size })
      file.close()
    })
  })
}

/** Loads the newest snapshot into a separate image, and returns the bytes that it takes. */
async function imageBytes(): Promise<number> {
  const { world } = running!
  const before = heapBytes()
  const image = new MetadataImage()
  await promisify(loadSnapshot)({ world, directory: METADATA_PARTITION, id: latest! }, image)
  kept.image = image
  const bytes = heapBytes() - before
  kept.image = undefined
  return bytes
}

/** Bytes of live objects. */
function heapBytes(): number {
  collect()
  collect()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}
