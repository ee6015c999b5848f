/**
 * A program on a simulated machine, with a supervisor that restarts it. It runs unless an act keeps it down. Acts may
 * overlap, and the process restarts when the last of them ends.
 */

import type { SimNode, SimWorld } from '../../sim/devices/sim-node.ts'

export interface Program {
  /** Starts an incarnation. Resolves once it is serving, with a function that shuts it down cleanly. */
  start(world: SimWorld): Promise<() => Promise<void>>
  onEnded?(isClean: boolean): void
}

export class Process {
  readonly machine: SimNode
  readonly #program: Program
  readonly #onError: (error: unknown) => void
  #life: { readonly world: SimWorld; readonly serving: Promise<() => Promise<void>>; isStopping: boolean } | undefined
  #holds = 0
  #waitingForStart: (() => void)[] = []

  constructor(machine: SimNode, program: Program, onError: (error: unknown) => void) {
    this.machine = machine
    this.#program = program
    this.#onError = onError
  }

  /**
   * Starts the process, after a clean stop if it is running. Resolves when it is serving, or as soon as an act takes it
   * down.
   */
  restart(): Promise<void> {
    if (this.#holds > 0) return Promise.resolve()
    const started = new Promise<void>((resolve) => this.#waitingForStart.push(resolve))
    if (this.#life === undefined) this.#start()
    else this.#stop()
    return started
  }

  /** Takes the process down until `release`. `draw` decides what a power loss leaves on the disk. */
  hold(how: 'kill' | 'stop' | 'power', draw: number): void {
    this.#holds++
    this.#wake()
    if (how === 'stop') return this.#stop()
    if (how === 'power') this.machine.powerLoss(draw)
    this.#end(false)
  }

  release(): void {
    this.#holds--
    this.#start()
  }

  #start(): void {
    if (this.#holds > 0 || this.#life !== undefined) return
    const world = this.machine.startProcess()
    const life = { world, serving: this.#program.start(world), isStopping: false }
    this.#life = life
    life.serving.then(
      () => world.alive && !life.isStopping && this.#wake(),
      (error: unknown) => world.alive && this.#onError(error),
    )
  }

  #stop(): void {
    const life = this.#life
    if (life === undefined || life.isStopping) return
    life.isStopping = true
    life.serving
      .then((shutDown) => shutDown())
      .then(() => life.world.alive && this.#end(true))
      .catch((error: unknown) => life.world.alive && this.#onError(error))
  }

  #end(isClean: boolean): void {
    if (this.#life === undefined) return
    this.#life = undefined
    this.machine.kill()
    this.#program.onEnded?.(isClean)
    this.#start()
  }

  #wake(): void {
    for (const resolve of this.#waitingForStart.splice(0)) resolve()
  }
}
