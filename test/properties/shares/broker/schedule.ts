/** The broker's clock, and the tasks of its neighbours. A task ends within microseconds, unless a fault holds it or makes it fail. */

import { EventKind } from '../../../../src/sim/loop/event-kinds.ts'
import { EventLoop, NEVER } from '../../../../src/sim/loop/event-loop.ts'
import { nobody } from '../../../../src/sim/loop/event-queue.ts'
import type { Clock, Timer } from '../../../../src/world/clock.ts'
import type { JudgedCluster } from '../../harness/invariants.ts'
import { ensure } from '../../harness/property.ts'

export const NODE = 1
const TASK_US = 10
const TICK_US = 250_000
const EVENTS_PER_STEP_MAX = 5000

/** What the model regards as disturbed by a fault of each kind of task. */
const resources = {
  append: 'disk',
  read: 'disk',
  flush: 'disk',
  commit: 'network',
  request: 'network',
  response: 'network',
} as const
export type TaskKind = keyof typeof resources

export interface Task {
  readonly kind: TaskKind
  /** Continues "the read". */
  readonly of: string
  readonly finish: () => void
  readonly fail?: () => void
}

/** It spares the next tasks of its kind, and then strikes `count` of them. */
interface Fault {
  spared: number
  count: number
  readonly fails: boolean
}

export class Schedule implements Clock {
  readonly faults = new Map<TaskKind, Fault>()
  readonly held: Task[] = []
  /** The timers that have neither fired nor been cancelled. */
  readonly timers = new Set<Timer>()
  readonly #imminent = new Set<Timer>()
  readonly #loop = new EventLoop()
  readonly #cluster: JudgedCluster

  constructor(cluster: JudgedCluster) {
    this.#cluster = cluster
  }

  wallMs(): number {
    return this.#cluster.epochMs + Math.floor(this.#loop.nowUs / 1000)
  }

  monotonicUs(): number {
    return this.#loop.nowUs
  }

  setTimer(delayUs: number, fire: () => void): Timer {
    const event = this.#loop.schedule(delayUs, EventKind.timer, nobody, () => {
      timer.cancel()
      this.#cluster.nowUs = this.#loop.nowUs
      fire()
      this.#cluster.endEvent()
    })
    const timer = {
      cancel: () => {
        event.cancel()
        this.timers.delete(timer)
        this.#imminent.delete(timer)
      },
    }
    this.timers.add(timer)
    if (delayUs <= TASK_US) this.#imminent.add(timer)
    return timer
  }

  /** Ends the current event. Afterwards, everything that is unfinished waits for a held task or for a timeout. */
  pass(ms: number): void {
    this.#cluster.endEvent()
    for (let leftUs = ms * 1000 - TICK_US; leftUs > 0; leftUs -= TICK_US) this.setTimer(leftUs, () => undefined)
    let isOver = false
    this.setTimer(ms * 1000, () => {
      isOver = true
    })
    for (let events = 0; !isOver || this.#imminent.size > 0; events++) {
      ensure(events < EVENTS_PER_STEP_MAX, 'the broker spins')
      this.#loop.step()
    }
  }

  start(task: Task): void {
    const fault = this.strike(task.kind)
    const end = fault === undefined ? task.finish : fault.fails ? task.fail : undefined
    if (end !== undefined) return void this.setTimer(TASK_US, end)
    this.held.push(task)
    this.#disturb(task.kind)
  }

  /** Returns the fault that strikes the next task of this kind, if there is one. */
  strike(kind: TaskKind): Fault | undefined {
    const fault = this.faults.get(kind)
    if (fault === undefined || fault.spared-- > 0 || fault.count-- <= 0) return undefined
    this.#disturb(kind)
    return fault
  }

  release(task: Task, end = task.finish): void {
    this.held.splice(this.held.indexOf(task), 1)
    this.#disturb(task.kind)
    this.setTimer(0, end)
  }

  holds(kind: TaskKind): boolean {
    return this.held.some((task) => task.kind === kind)
  }

  heal(): void {
    this.faults.clear()
    for (const task of [...this.held]) this.release(task)
  }

  #disturb(kind: TaskKind): void {
    const resource = resources[kind]
    const lasts = this.held.some((task) => resources[task.kind] === resource)
    const untilUs = lasts ? NEVER : this.#loop.nowUs + 2 * TASK_US
    this.#cluster.clock.apply({ node: NODE, resource, untilUs, isLifted: !lasts })
  }
}
