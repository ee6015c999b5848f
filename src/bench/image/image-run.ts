/**
 * One run. It starts a node in its own process, creates partitions, writes a snapshot, restarts the node from it, and
 * deletes the partitions. The same steps first run with a thousand partitions to warm up the JIT compiler, and the heap
 * after that is the baseline.
 */

import { fileURLToPath } from 'node:url'
import { freePort } from '../../real/free-port.ts'
import { RemoteProcess } from '../../real/processes/remote-process.ts'
import type { World } from '../../world/world.ts'
import type { NodeFunctions, NodeOptions } from './controller-process.ts'
import { ControllerRequests } from './controller-requests.ts'
import type { ImageSetup, ImageStep } from './image-benchmark.ts'
import type { Holds } from './loop-watch.ts'

type MeasuredNode = RemoteProcess<NodeFunctions>

const program = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? 'controller-process.ts' : 'controller-process.js', import.meta.url),
)
const HOST = '127.0.0.1'
const REHEARSAL_PARTITIONS = 1_000
/** The brokers of a node that is only a controller. They are registered, but do not run. */
const BROKERS = [11, 12, 13, 14, 15, 16]
/** How many partitions one request creates if the topics are small. */
const PARTITIONS_PER_REQUEST = 1_000
/** The most partitions that one request may create in one topic. Each of them takes a record, and so does the topic. */
const PARTITIONS_OF_A_REQUEST_MAX = 9_999

/** A step of one run. */
export interface StepRun extends Holds {
  readonly ms: number
}

/** The figures of one run. */
export interface ImageRun {
  readonly steps: Readonly<Record<ImageStep, StepRun>>
  readonly imageBytes: number
  readonly nodeBytes: number
  readonly snapshotBytes: number
}

/**
 * Runs in `directory`, which must be empty. A node with a broker uses a disk in memory instead, because it opens many
 * files.
 */
export async function runImage(
  world: World,
  setup: ImageSetup,
  partitions: number,
  directory: string,
): Promise<ImageRun> {
  const port = await freePort(HOST)
  const { roles } = setup
  const hasBroker = roles !== 'controller'
  const options: NodeOptions = { directory: hasBroker ? null : directory, port, roles }
  const node: MeasuredNode = new RemoteProcess('the measured node', program)
  // A busy node would go on writing to its directory for a while.
  const kill = (): Promise<void> => node.kill()
  process.on('exit', kill)
  const requests = new ControllerRequests(world, { host: HOST, port })
  try {
    await node.call('start', options)
    if (!hasBroker) for (const id of BROKERS) await requests.register(id)
    const run = new ImageSteps(node, options, requests, setup)
    await run.take(REHEARSAL_PARTITIONS)
    return await run.take(partitions)
  } finally {
    requests.close()
    process.off('exit', kill)
    await kill()
  }
}

class ImageSteps {
  readonly #node: MeasuredNode
  readonly #options: NodeOptions
  readonly #requests: ControllerRequests
  readonly #setup: ImageSetup
  #takes = 0

  constructor(node: MeasuredNode, options: NodeOptions, requests: ControllerRequests, setup: ImageSetup) {
    this.#node = node
    this.#options = options
    this.#requests = requests
    this.#setup = setup
  }

  /** Takes every step with this number of partitions. */
  async take(partitions: number): Promise<ImageRun> {
    const topics = this.#topics(partitions)
    const before = await this.#node.call('heapBytes')
    const created = await this.#timed(() => lasting(this.#create(topics, partitions)))
    const nodeBytes = (await this.#node.call('heapBytes')) - before
    let snapshotBytes = 0
    const written = await this.#timed(async () => {
      const { ms, bytes } = await this.#node.call('snapshot')
      snapshotBytes = bytes
      return ms
    })
    const imageBytes = await this.#node.call('imageBytes')
    const loaded = await this.#timed(() => this.#node.call('start', this.#options))
    const deleted = await this.#timed(() => lasting(this.#remove(topics)))
    const steps = { create: created, snapshot: written, load: loaded, delete: deleted }
    return { steps, nodeBytes, imageBytes, snapshotBytes }
  }

  /** The topic names, grouped by request. */
  #topics(partitions: number): readonly (readonly string[])[] {
    const prefix = `topic-${this.#takes++}`
    const { partitionsPerTopic } = this.#setup
    if (partitionsPerTopic === undefined) return [[prefix]]
    const names = Array.from({ length: partitions / partitionsPerTopic }, (_, index) => `${prefix}-${index}`)
    const perRequest = PARTITIONS_PER_REQUEST / partitionsPerTopic
    return Array.from({ length: Math.ceil(names.length / perRequest) }, (_, index) =>
      names.slice(index * perRequest, (index + 1) * perRequest),
    )
  }

  async #create(topics: readonly (readonly string[])[], partitions: number): Promise<void> {
    const replicas = this.#options.roles === 'controller' ? 3 : 1
    const { partitionsPerTopic } = this.#setup
    if (partitionsPerTopic !== undefined) {
      for (const names of topics) await this.#requests.create(names, partitionsPerTopic, replicas)
      return
    }
    const [name = ''] = topics[0] ?? []
    await this.#requests.create([name], Math.min(partitions, PARTITIONS_OF_A_REQUEST_MAX), replicas)
    if (partitions > PARTITIONS_OF_A_REQUEST_MAX) await this.#requests.extend(name, partitions)
  }

  async #remove(topics: readonly (readonly string[])[]): Promise<void> {
    for (const names of topics) await this.#requests.remove(names)
  }

  /** Returns the duration that `act` reports, and how long the node's event loop was blocked. */
  async #timed(act: () => Promise<number>): Promise<StepRun> {
    await this.#node.call('heapBytes')
    await this.#node.call('watch')
    const ms = await act()
    const { longestMs, longestCpuMs } = await this.#node.call('unwatch')
    return { ms, longestMs, longestCpuMs }
  }
}

/** The duration of the work in ms, as this process sees it. */
async function lasting(acted: Promise<void>): Promise<number> {
  const from = performance.now()
  await acted
  return performance.now() - from
}
