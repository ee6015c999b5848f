/**
 * What each kind of strike does to machines and processes, between two events. When one strikes, and whether it may, is
 * in `fault-engine.ts`.
 */

import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { NO_NODE, nobody } from '../loop/event-queue.ts'
import type { Strike } from '../plan/plan.ts'

/** What a strike asks of whoever runs the broker of a node. */
export interface Victim {
  readonly node: number
  /** The broker's life ends by a crash, and begins again after `downMs`. `item` keys the draws of what is lost. */
  crash(how: 'process-kill' | 'power-loss', downMs: number, item: number): void
  /** A disk verdict is about to end the life, which begins again after `downMs`. */
  crashing(downMs: number): void
  /** The broker is stopped cleanly, and begins again. */
  restartCleanly(downMs: number): void
  /** A sync has failed: what was not durable before may be lost. */
  syncFailed(): void
  /** The next metadata that is applied cannot be. */
  failApply(to: 'controller' | 'image', of: string | undefined): void
  /** The disk is replaced by an empty one. `isCovered`: the promise covers that, so it excuses nothing. */
  wipe(downMs: number, isCovered: boolean): void
  /** A bit of the file at `path` has flipped. */
  rotted(path: string): void
  /** The disk is gone, and the node never starts again. */
  loseDisk(): void
}

/** What strikes ask of whoever runs the services of a plan. */
export interface ServiceVictims {
  /** The process of a service on that machine; undefined for any other machine. */
  processOn(node: number): { kill(downMs: number): void } | undefined
  /** Whether a machine belongs to the second cluster, or stands beside it. */
  isAtSecondCluster(node: number): boolean
}

export type OperatorStrike = Extract<Strike, { kind: 'reassignment' | 'preferred-election' }>

export interface StrikesOptions {
  readonly operator?: { perform(strike: OperatorStrike): void }
  readonly services?: ServiceVictims
  readonly machines: SimulatedMachines
  /** By the number of their node, in the order of the plan. */
  readonly victims: ReadonlyMap<number, Victim>
}

export class Strikes {
  readonly #options: StrikesOptions
  /** Until when the nodes refuse new connections. */
  readonly #refuseUntilUs = new Map<number, number>()

  constructor(options: StrikesOptions) {
    this.#options = options
  }

  /** Whether the node refuses new connections now. */
  refuses(node: number): boolean {
    return this.#options.machines.loop.nowUs < (this.#refuseUntilUs.get(node) ?? 0)
  }

  /** Nobody refuses connections any more. */
  forget(): void {
    this.#refuseUntilUs.clear()
  }

  victim(node: number): Victim {
    const victim = this.#options.victims.get(node)
    if (victim === undefined) throw new Error(`the plan has no node ${node}`)
    return victim
  }

  /** Strikes the node; or a client, which has no broker to end. `item` is the fault's id and keys the draws of what is lost. */
  strike(strike: Strike, on: number, item: number): void {
    const { machines } = this.#options
    const { loop, network } = machines
    const node = machines.node(on)
    const untilUs = 'forMs' in strike ? loop.nowUs + strike.forMs * 1000 : loop.nowUs
    switch (strike.kind) {
      case 'process-kill':
      case 'power-loss':
        return this.victim(on).crash(strike.kind, strike.downMs, item)
      case 'power-outage':
        for (const each of strike.nodes) this.victim(each).crash('power-loss', strike.downMs, item)
        return
      case 'clean-restart':
        return this.victim(on).restartCleanly(strike.downMs)
      case 'pause':
      case 'stalled-append':
        return node.pause(untilUs)
      case 'reset-connections':
        network.resetConnections({ to: on })
        return
      case 'stall':
        network.stall(strike.direction === 'requests' ? { to: on } : { from: on }, untilUs)
        return
      case 'refuse-connections':
        this.#refuseUntilUs.set(on, untilUs)
        return
      case 'slow-disk':
        return node.disk.slow(strike.byMs * 1000, untilUs)
      case 'full-disk':
        return this.#fillDisk(on, strike.leftBytes, untilUs)
      case 'failed-apply':
        return this.victim(on).failApply(strike.to, strike.of)
      case 'clock-jump':
        return node.clock.jump(strike.byMs)
      case 'rot':
        return this.#rot(on, strike.path, strike.at)
      case 'wiped-disk':
      case 'replaced-disk':
        return this.victim(on).wipe(strike.downMs, strike.kind === 'replaced-disk')
      case 'reassignment':
      case 'preferred-election':
        return this.#options.operator?.perform(strike)
      case 'lost-disk':
        return this.victim(on).loseDisk()
      case 'disk-error':
      case 'torn-append':
      case 'slow-operation':
      case 'late-message':
        // Without an operation or a message there is nothing to do.
        return
      default:
        return this.#cut(strike, on, untilUs)
    }
  }

  /** What keeps machines from hearing one another. */
  #cut(strike: Strike, on: number, untilUs: number): void {
    const { machines, victims, services } = this.#options
    const { network } = machines
    switch (strike.kind) {
      case 'partition': {
        const way = strike.direction === 'both' ? 'both' : strike.direction === 'requests' ? 'aToB' : 'bToA'
        for (const { id } of machines.nodes) {
          if (id !== on && id !== NO_NODE) network.partition(id, on, way, untilUs)
        }
        return
      }
      case 'deaf':
      case 'mute':
        for (const other of victims.keys()) {
          if (other !== on) network.partition(other, on, strike.kind === 'deaf' ? 'aToB' : 'bToA', untilUs)
        }
        return
      case 'network-split':
        for (const [a, b] of pairs(strike.a, strike.b)) network.partition(a, b, strike.direction, untilUs)
        return
      case 'cluster-cut': {
        const all = machines.nodes.map(({ id }) => id)
        const second = all.filter((id) => services?.isAtSecondCluster(id))
        const first = all.filter((id) => !second.includes(id))
        for (const [a, b] of pairs(first, second)) network.partition(a, b, 'both', untilUs)
        return
      }
      case 'held-messages':
        for (const [from, to] of pairs(strike.a, strike.b)) network.stall({ from, to }, untilUs)
        return
    }
  }

  #fillDisk(on: number, leftBytes: number, untilUs: number): void {
    const { loop } = this.#options.machines
    const { disk } = this.#options.machines.node(on)
    disk.othersBytes += disk.freeBytes - leftBytes
    loop.scheduleAt(untilUs, EventKind.fault, nobody, () => {
      disk.othersBytes = 0
    })
  }

  #rot(on: number, path: string, at: number): void {
    const { disk } = this.#options.machines.node(on)
    const files = disk.files().filter((name) => name.includes(path) && disk.peek(name).length > 0)
    const file = files[at % Math.max(1, files.length)]
    if (file !== undefined && disk.rot(file, at % disk.peek(file).length, at % 8)) this.victim(on).rotted(file)
  }
}

function pairs(a: readonly number[], b: readonly number[]): [number, number][] {
  return a.flatMap((one) => b.filter((other) => other !== one).map((other): [number, number] => [one, other]))
}
