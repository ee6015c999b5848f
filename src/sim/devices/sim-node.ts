/**
 * A simulated machine. Its name, clock and disk last for the whole simulation, while processes start and die on it.
 *
 * States: off or idle → running (`startProcess`) → idle (`kill`, or the process calls `halt`) or off (`powerLoss`). A
 * process dies immediately, even during one of its own events. The rest of that event then runs in an inert world.
 */

import { assert } from '../../world/assert.ts'
import type { Codecs } from '../../world/codecs.ts'
import { Lanes } from '../../world/lanes.ts'
import { re2Patterns } from '../../world/re2-patterns.ts'
import type { Sizes } from '../../world/sizes.ts'
import { silentTrace, type Trace, type TraceEvent } from '../../world/trace.ts'
import type { World } from '../../world/world.ts'
import type { KeyedDraws } from '../draws/keyed-draws.ts'
import { KeyedRandom } from '../draws/keyed-random.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import { Incarnation } from './incarnation.ts'
import { simBackground } from './sim-background.ts'
import { type ClockProfile, MachineClock, SimClock } from './sim-clock.ts'
import { simCryptography } from './sim-cryptography.ts'
import type { DiskProfile } from './sim-disk/disk-profile.ts'
import { ProcessDisk } from './sim-disk/process-disk.ts'
import { SimDisk } from './sim-disk/sim-disk.ts'
import type { Host } from './sim-network/host.ts'
import { ProcessNetwork } from './sim-network/process-network.ts'
import type { SimNetwork } from './sim-network/sim-network.ts'
import { simPromises } from './sim-promises.ts'
import { simWorkspace } from './sim-workspace.ts'

/** The world of one process on a simulated node. */
export interface SimWorld extends World {
  /** 1 for the first process on the node. */
  readonly incarnation: number
  /** False once the process has died and its world is inert. */
  readonly alive: boolean
}

/** `alive` is no getter, because V8 stores a literal with a getter as a hash table, and all code reads the world. */
type LiveWorld = Omit<SimWorld, 'alive'> & { alive: boolean }

export interface SimNodeOptions {
  /** A unique integer in [0, 65536). */
  readonly id: number
  /** The unique name that other nodes connect to. */
  readonly hostName: string
  /** The host that its peers see when it connects. Default: `hostName`. */
  readonly address?: string | undefined
  readonly clock?: ClockProfile | undefined
  readonly disk?: Partial<DiskProfile> | undefined
  /** See `World.checksState`. Default: yes. */
  readonly checksState?: boolean
}

/** Observers of the nodes. */
export interface NodeListeners {
  /** Called when a process halts itself. */
  readonly onHalt?: ((node: number, reason: Error) => void) | undefined
  /** Called for each trace event. It must not act on the simulation during the call. */
  readonly onTrace?: ((node: number, incarnation: number, event: TraceEvent) => void) | undefined
}

/** What all machines share. */
export interface NodeEnvironment {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly network: SimNetwork
  readonly codecs: Codecs
  readonly sizes?: Sizes | undefined
}

export class SimNode {
  readonly id: number
  readonly hostName: string
  readonly clock: MachineClock
  readonly disk: SimDisk

  readonly #loop: EventLoop
  readonly #draws: KeyedDraws
  readonly #network: SimNetwork
  readonly #host: Host
  readonly #codecs: Codecs
  readonly #sizes: Sizes | undefined
  readonly #checksState: boolean
  readonly #listeners: NodeListeners
  #incarnation: Incarnation | undefined = undefined
  #world: LiveWorld | undefined = undefined
  #incarnations = 0
  #lastEnd: 'kill' | 'powerLoss' | undefined

  constructor(environment: NodeEnvironment, options: SimNodeOptions, listeners: NodeListeners) {
    const { loop, draws, network, codecs } = environment
    this.id = options.id
    this.hostName = options.hostName
    this.#loop = loop
    this.#draws = draws
    this.#network = network
    this.#codecs = codecs
    this.#sizes = environment.sizes
    this.#listeners = listeners
    this.#checksState = options.checksState ?? true
    this.#host = network.addHost(options.id, options.hostName, options.address)
    this.clock = new MachineClock(options.clock)
    const crash = (how: 'kill' | 'powerLoss'): void => (how === 'kill' ? this.kill() : this.powerLoss())
    const wallMs = (): number => this.clock.wallMs(loop.nowUs)
    this.disk = new SimDisk({ loop, draws, node: options.id, profile: options.disk, wallMs, crash })
  }

  /** The running process, or undefined if there is none. */
  get incarnation(): Incarnation | undefined {
    return this.#incarnation
  }

  /** How many of its processes have ended. */
  get exits(): number {
    return this.#incarnations - (this.#incarnation === undefined ? 0 : 1)
  }

  /** How the last process died, or undefined if none has. */
  get lastEnd(): 'kill' | 'powerLoss' | undefined {
    return this.#lastEnd
  }

  /** Starts a process, and powers the machine on if it is off. No other process may be running. */
  startProcess(): SimWorld {
    assert(this.#incarnation === undefined, 'one process runs on a machine at a time')
    const incarnation = new Incarnation(this.id, ++this.#incarnations)
    const loop = this.#loop
    this.#incarnation = incarnation
    this.#network.powerOn(this.id)
    const clock = new SimClock(loop, incarnation, this.clock, this.#draws)
    const random = new KeyedRandom(this.#draws, this.id, incarnation.number)
    const { onTrace } = this.#listeners
    const world: LiveWorld = {
      incarnation: incarnation.number,
      alive: true,
      clock,
      network: new ProcessNetwork(this.#network, incarnation, this.#host),
      disk: new ProcessDisk(this.disk, incarnation),
      random,
      codecs: this.#codecs,
      background: simBackground(clock.ofWork, random),
      lanes: new Lanes({
        clock,
        sizes: this.#sizes,
        openWorkspace: () => simWorkspace(clock.ofWork, random, this.#sizes),
      }),
      cryptography: simCryptography(clock),
      patterns: re2Patterns,
      trace: onTrace === undefined ? silentTrace : new ProcessTrace(incarnation, onTrace),
      promises: simPromises(loop, incarnation),
      sizes: this.#sizes,
      checksState: this.#checksState,
      halt: (reason) => this.#halt(incarnation, reason),
    }
    this.#world = world
    return world
  }

  /** Kills the process, if there is one. The page cache survives, and the kernel closes the connections. */
  kill(item = this.#incarnations): void {
    if (this.#end('kill')) this.disk.processKill(item)
  }

  /**
   * Cuts the power, even if no process is running. Unsynced data is kept, lost or torn, and the machine is silent until
   * `startProcess`. `item` (below 2^20) keys the draws; pass the id of the plan item.
   */
  powerLoss(item = this.#incarnations): void {
    if (!this.#end('powerLoss')) this.#network.endProcess(this.id, 'powerLoss')
    this.disk.powerLoss(item)
  }

  /** Pauses the process until `untilUs`, like SIGSTOP. Bytes sent to it are buffered. */
  pause(untilUs: number): void {
    if (this.#incarnation !== undefined) this.#loop.pauseNode(this.id, untilUs)
  }

  /** Resumes a paused process. */
  resume(): void {
    this.#loop.resumeNode(this.id)
  }

  #end(how: 'kill' | 'powerLoss'): boolean {
    const incarnation = this.#incarnation
    if (incarnation === undefined) return false
    incarnation.end()
    this.#world!.alive = false
    this.#incarnation = undefined
    this.#lastEnd = how
    this.#loop.hash.note(how === 'kill' ? 1 : 2)
    this.#loop.forgetPause(this.id)
    this.#network.endProcess(this.id, how)
    return true
  }

  #halt(incarnation: Incarnation, reason: Error): void {
    if (!incarnation.alive) return
    this.kill()
    this.#listeners.onHalt?.(this.id, reason)
  }
}

class ProcessTrace implements Trace {
  readonly #incarnation: Incarnation
  readonly #onTrace: NonNullable<NodeListeners['onTrace']>

  constructor(incarnation: Incarnation, onTrace: NonNullable<NodeListeners['onTrace']>) {
    this.#incarnation = incarnation
    this.#onTrace = onTrace
  }

  get listening(): boolean {
    return this.#incarnation.alive
  }

  emit(event: TraceEvent): void {
    const { alive, node, number } = this.#incarnation
    if (alive) this.#onTrace(node, number, event)
  }
}
