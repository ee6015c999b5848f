/**
 * A simulated machine: its name, its clock and its disk live as long as the simulation; processes come and go on it.
 *
 * States: off or idle (no life) → running (`startProcess`) → idle (`kill`, or `halt` by the process itself) or off
 * (`powerLoss`). What ends a life takes effect at once, also in the middle of one of the node's own events: the rest of
 * that event runs in an inert world.
 */

import { re2Patterns } from '../../patterns.ts'
import { assert } from '../../world/assert.ts'
import type { Codecs } from '../../world/codecs.ts'
import { silentTrace, type Trace, type TraceEvent } from '../../world/trace.ts'
import type { World } from '../../world/world.ts'
import type { KeyedDraws } from '../draws/keyed-draws.ts'
import { KeyedRandom } from '../draws/keyed-random.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import { Incarnation } from './incarnation.ts'
import { type ClockProfile, MachineClock, SimClock } from './sim-clock.ts'
import type { DiskProfile } from './sim-disk/disk-profile.ts'
import { ProcessDisk } from './sim-disk/process-disk.ts'
import { SimDisk } from './sim-disk/sim-disk.ts'
import type { Host } from './sim-network/host.ts'
import { ProcessNetwork } from './sim-network/process-network.ts'
import type { SimNetwork } from './sim-network/sim-network.ts'
import { simPromises } from './sim-promises.ts'

/** The world of one life of a simulated node. */
export interface SimWorld extends World {
  /** 1 for the first life of the node. */
  readonly incarnation: number
  /** False once the life is over and the world inert. */
  readonly alive: boolean
}

export interface SimNodeOptions {
  /** An integer in [0, 65536), of this node alone. */
  readonly id: number
  /** A name of its own; others connect to it. */
  readonly hostName: string
  readonly clock?: ClockProfile | undefined
  readonly disk?: Partial<DiskProfile> | undefined
}

/** Who is told about what nodes do. */
export interface NodeListeners {
  /** A process ended itself. */
  readonly onHalt?: ((node: number, reason: Error) => void) | undefined
  /** A process emitted a trace event; it must not be acted upon within this call. */
  readonly onTrace?: ((node: number, incarnation: number, event: TraceEvent) => void) | undefined
}

/** What all machines share. */
export interface NodeEnvironment {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly network: SimNetwork
  readonly codecs: Codecs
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
  readonly #listeners: NodeListeners
  #incarnation: Incarnation | undefined = undefined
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
    this.#listeners = listeners
    this.#host = network.addHost(options.id, options.hostName)
    this.clock = new MachineClock(options.clock)
    const crash = (how: 'kill' | 'powerLoss'): void => (how === 'kill' ? this.kill() : this.powerLoss())
    const wallMs = (): number => this.clock.wallMs(loop.nowUs)
    this.disk = new SimDisk({ loop, draws, node: options.id, profile: options.disk, wallMs, crash })
  }

  /** The present life; undefined while no process runs. */
  get incarnation(): Incarnation | undefined {
    return this.#incarnation
  }

  /** How the last life ended; undefined before any has. */
  get lastEnd(): 'kill' | 'powerLoss' | undefined {
    return this.#lastEnd
  }

  /** Lives begun so far. */
  get incarnations(): number {
    return this.#incarnations
  }

  /** A process starts, and with it the machine if it had no power. No other may be running. */
  startProcess(): SimWorld {
    assert(this.#incarnation === undefined, 'one process runs on a machine at a time')
    const incarnation = new Incarnation(this.id, ++this.#incarnations)
    const loop = this.#loop
    this.#incarnation = incarnation
    this.#network.powerOn(this.id)
    return {
      incarnation: incarnation.number,
      get alive() {
        return incarnation.alive
      },
      clock: new SimClock(loop, incarnation, this.clock, this.#draws),
      network: new ProcessNetwork(this.#network, incarnation, this.#host),
      disk: new ProcessDisk(this.disk, incarnation),
      random: new KeyedRandom(this.#draws, this.id, incarnation.number),
      codecs: this.#codecs,
      patterns: re2Patterns,
      trace: this.#traceOf(incarnation),
      promises: simPromises(loop, incarnation),
      checksState: true,
      halt: (reason) => this.#halt(incarnation, reason),
    }
  }

  /** The process is killed: its page cache survives, its connections are ended by its kernel. Harmless when repeated. */
  kill(item = this.#incarnations): void {
    if (this.#end('kill')) this.disk.processKill(item)
  }

  /**
   * The power fails: what was not synced is kept, lost or torn, and the machine is silent until `startProcess`. `item`
   * (below 2^20) keys the draws; give the plan's item. Also strikes a machine on which no process runs.
   */
  powerLoss(item = this.#incarnations): void {
    if (!this.#end('powerLoss')) this.#network.endProcess(this.id, 'powerLoss')
    this.disk.powerLoss(item)
  }

  /** The process stands still until `untilUs`, as if stopped; bytes sent to it wait. */
  pause(untilUs: number): void {
    if (this.#incarnation !== undefined) this.#loop.pauseNode(this.id, untilUs)
  }

  /** A process that stands still goes on now. */
  resume(): void {
    this.#loop.resumeNode(this.id)
  }

  #end(how: 'kill' | 'powerLoss'): boolean {
    const incarnation = this.#incarnation
    if (incarnation === undefined) return false
    incarnation.end()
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

  #traceOf(incarnation: Incarnation): Trace {
    const { onTrace } = this.#listeners
    if (onTrace === undefined) return silentTrace
    return {
      get listening() {
        return incarnation.alive
      },
      emit: (event) => {
        if (incarnation.alive) onTrace(incarnation.node, incarnation.number, event)
      },
    }
  }
}
