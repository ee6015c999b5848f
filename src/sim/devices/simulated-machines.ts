/**
 * The hardware of one simulation: event loop, random draws, network and machines. Instances share nothing, so any
 * number can exist in one process.
 *
 * Programs, faults and invariants are added by higher layers.
 */

import { assert } from '../../world/assert.ts'
import type { Codecs } from '../../world/codecs.ts'
import type { Sizes } from '../../world/sizes.ts'
import type { TraceEvent } from '../../world/trace.ts'
import { KeyedDraws } from '../draws/keyed-draws.ts'
import type { EventHash } from '../loop/event-hash.ts'
import { EventLoop } from '../loop/event-loop.ts'
import { cachingCodecs } from './caching-codecs.ts'
import type { NetworkProfile } from './sim-network/network-profile.ts'
import { SimNetwork } from './sim-network/sim-network.ts'
import { SimNode, type SimNodeOptions } from './sim-node.ts'

export interface SimulatedMachinesOptions {
  /** A safe integer >= 0. */
  readonly seed: number
  readonly network?: Partial<NetworkProfile>
  readonly sizes?: Sizes | undefined
  /** The run is aborted after this many events. Default: unlimited. */
  readonly eventsMax?: number
  /** The run is aborted after this many events at one instant. Default 1 000 000. */
  readonly eventsPerInstantMax?: number
  /** Receives uncaught errors of nodes. Without it, such an error ends the run. */
  readonly onNodeError?: (node: number, error: unknown) => void
  readonly onHalt?: (node: number, reason: Error) => void
  /** Trace events are only created if this is set. */
  readonly onTrace?: (node: number, incarnation: number, event: TraceEvent) => void
}

export class SimulatedMachines {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly network: SimNetwork
  readonly codecs: Codecs = cachingCodecs()
  readonly sizes: Sizes | undefined
  readonly #options: SimulatedMachinesOptions
  readonly #nodes = new Map<number, SimNode>()

  constructor(options: SimulatedMachinesOptions) {
    this.#options = options
    this.sizes = options.sizes
    this.loop = new EventLoop(options)
    this.draws = new KeyedDraws(options.seed)
    this.network = new SimNetwork(this.loop, this.draws, options.network)
  }

  get hash(): EventHash {
    return this.loop.hash
  }

  /** Machines, in the order in which they were added. */
  get nodes(): readonly SimNode[] {
    return [...this.#nodes.values()]
  }

  /** Adds an idle machine. */
  addNode(options: SimNodeOptions): SimNode {
    const node = new SimNode(this, options, this.#options)
    this.#nodes.set(node.id, node)
    return node
  }

  /** The machine with that id. */
  node(id: number): SimNode {
    const node = this.#nodes.get(id)
    assert(node !== undefined, 'the node was added')
    return node
  }
}

/** Creates a simulation without machines, at virtual time 0. */
export function createSimulatedMachines(options: SimulatedMachinesOptions): SimulatedMachines {
  return new SimulatedMachines(options)
}
