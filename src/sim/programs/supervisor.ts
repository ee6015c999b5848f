/**
 * Runs a process on a simulated machine and restarts it, as an init system does. Brokers, programs and the lab all use it.
 *
 *     down ── start ──▶ starting ── serve() ──▶ ready ── stop ──▶ stopping ── main returns ──▶ down
 *
 * A crash leads to `down` from any state. The supervisor does not interpret errors: it passes them to its owner, which
 * calls `crash` if the error ends the process.
 */

import type { SimNode, SimWorld } from '../devices/sim-node.ts'
import { EventKind } from '../loop/event-kinds.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import { nobody } from '../loop/event-queue.ts'

/** The delay before a restart, unless a fault sets another one. */
const RESTART_DELAY_MS = 500

/**
 * - `always`: the process exits when `main` returns, and is restarted after every exit.
 * - `on-failure`: it is restarted after a crash. As in Node, its timers and sockets keep running after `main` returns.
 * - `never`: the same, without the restart.
 */
export type RestartPolicy = 'always' | 'on-failure' | 'never'

export type Crash = 'process-kill' | 'power-loss'

/** One incarnation of a process, as its `main` sees it. */
export interface Process {
  readonly world: SimWorld
  /** Reports that the process is ready. Resolves when it is asked to stop, after which `main` cleans up and returns. */
  serve(): Promise<void>
}

export interface SupervisorOptions {
  readonly loop: EventLoop
  readonly node: SimNode
  readonly restart: RestartPolicy
  main(process: Process): Promise<void>
  /** `main` has rejected. */
  onError(error: unknown): void
  /** Also called for a power loss while the process is down, because the disk is affected. */
  onExit?(how: Crash | 'clean'): void
}

export class Supervisor {
  /** How long the process stays down after its next exit. */
  restartDelayMs = RESTART_DELAY_MS
  readonly #options: SupervisorOptions
  #state: 'down' | 'starting' | 'ready' | 'stopping' = 'down'
  #isRestartScheduled = false
  #isRetired = false
  /** Set by a stop during the start, which takes effect once the process is ready. */
  #isStopPending = false
  #signalStop = (): void => undefined
  #waitingForReady: (() => void)[] = []

  constructor(options: SupervisorOptions) {
    this.#options = options
  }

  get state(): 'down' | 'starting' | 'ready' | 'stopping' {
    return this.#state
  }

  /** Whether the process will never start again. */
  get isRetired(): boolean {
    return this.#isRetired
  }

  /** Whether the process is down and no restart is due. */
  get hasEnded(): boolean {
    return this.#state === 'down' && !this.#isRestartScheduled
  }

  /** Resolves when this or a later incarnation is ready. */
  whenReady(): Promise<void> {
    if (this.#state === 'ready') return Promise.resolve()
    return new Promise((resolve) => this.#waitingForReady.push(resolve))
  }

  /** Starts an incarnation unless one is running. Must be called inside an event. */
  start(): void {
    if (this.#state !== 'down' || this.#isRetired) return
    const { node, main, onError } = this.#options
    const world = node.startProcess()
    this.#state = 'starting'
    this.#isStopPending = false
    world.promises.whenSettled(
      main({ world, serve: () => this.#serve(world) }),
      () => world.alive && this.#returned(),
      (error) => world.alive && onError(error),
    )
  }

  /** Asks the process to stop, as SIGTERM does. Must be called inside an event. */
  stop(): void {
    if (this.#state === 'starting') this.#isStopPending = true
    if (this.#state !== 'ready') return
    this.#state = 'stopping'
    this.#options.loop.mark()
    this.#signalStop()
  }

  /** Ends the process at once. `drawKey` keys the draws that decide what a power loss leaves on the disk. */
  crash(how: Crash, downMs = RESTART_DELAY_MS, drawKey = 0): void {
    const { node } = this.#options
    if (how === 'process-kill' && this.#state === 'down') return
    if (how === 'process-kill') node.kill()
    else node.powerLoss(drawKey)
    this.restartDelayMs = downMs
    this.#exited(how)
  }

  /** The process exits by itself. If it was asked to stop, it starts again whatever its code is. */
  exit(code: number, downMs: number): void {
    if (this.#state === 'down') return
    const wasAsked = this.#state === 'stopping'
    if (!wasAsked) this.restartDelayMs = downMs
    this.#options.node.kill()
    this.#exited(code === 0 && !wasAsked ? 'clean' : 'process-kill')
  }

  /** Kills the process and never starts it again. */
  retire(): void {
    this.#isRetired = true
    this.crash('process-kill')
  }

  /** Notices a crash that a disk fault caused during the last event. */
  afterEvent(): void {
    const { node } = this.#options
    if (this.#state === 'down' || node.incarnation !== undefined) return
    this.#exited(node.lastEnd === 'powerLoss' ? 'power-loss' : 'process-kill')
  }

  #serve(world: SimWorld): Promise<void> {
    return new Promise((resolve) => {
      if (!world.alive) return
      this.#state = 'ready'
      this.#signalStop = resolve
      if (this.#isStopPending) this.stop()
      else for (const resume of this.#waitingForReady.splice(0)) resume()
    })
  }

  #returned(): void {
    const { node, restart } = this.#options
    if (this.#state !== 'stopping') {
      if (restart !== 'always') return
      this.restartDelayMs = RESTART_DELAY_MS
    }
    node.kill()
    this.#exited('clean')
  }

  #exited(how: Crash | 'clean'): void {
    const { loop, restart, onExit } = this.#options
    this.#state = 'down'
    onExit?.(how)
    const shouldRestart = restart === 'always' || (restart === 'on-failure' && how !== 'clean')
    if (!shouldRestart || this.#isRestartScheduled || this.#isRetired) return
    this.#isRestartScheduled = true
    loop.scheduleAt(loop.nowUs + this.restartDelayMs * 1000, EventKind.harness, nobody, () => {
      this.#isRestartScheduled = false
      this.start()
    })
  }
}
