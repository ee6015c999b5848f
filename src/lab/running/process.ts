/**
 * A supervised process of a scene. It runs unless an act keeps it down. Acts may overlap, and the process restarts when the
 * last of them ends.
 */

import type { SimNode } from '../../sim/devices/sim-node.ts'
import type { EventLoop } from '../../sim/loop/event-loop.ts'
import { type Process, Supervisor } from '../../sim/programs/supervisor.ts'

/** The code of a scene's process. */
export interface Program {
  main(process: Process): Promise<void>
  onEnded?(isClean: boolean): void
}

export class SceneProcess {
  readonly machine: SimNode
  readonly #supervisor: Supervisor
  #holds = 0
  #onHeld: (() => void)[] = []

  constructor(loop: EventLoop, machine: SimNode, program: Program, onError: (error: unknown) => void) {
    this.machine = machine
    this.#supervisor = new Supervisor({
      loop,
      node: machine,
      restart: 'never',
      main: (process) => program.main(process),
      onError,
      onExit: (how) => {
        program.onEnded?.(how === 'clean')
        this.#startUnlessHeld()
      },
    })
  }

  /**
   * Starts the process, after a clean stop if it is running. Resolves when it is serving, or as soon as an act takes it
   * down.
   */
  restart(): Promise<void> {
    if (this.#holds > 0) return Promise.resolve()
    this.#supervisor.stop()
    this.#supervisor.start()
    return Promise.race([this.#supervisor.whenReady(), new Promise<void>((resolve) => this.#onHeld.push(resolve))])
  }

  /** Takes the process down until `release`. `draw` decides what a power loss leaves on the disk. */
  hold(how: 'kill' | 'stop' | 'power', draw: number): void {
    this.#holds++
    for (const resolve of this.#onHeld.splice(0)) resolve()
    if (how === 'stop') return this.#supervisor.stop()
    if (how === 'power') this.machine.powerLoss(draw)
    this.#supervisor.crash('process-kill')
  }

  /** Keeps a process that has not started yet down until `release`. */
  reserve(): void {
    this.#holds++
  }

  release(): void {
    this.#holds--
    this.#startUnlessHeld()
  }

  #startUnlessHeld(): void {
    if (this.#holds === 0) this.#supervisor.start()
  }
}
