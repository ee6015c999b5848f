/** The disk and network tasks of a stand-in broker. A fault fails a task, or holds it until it is released. */

import { NEVER } from '../../sim/loop/event-loop.ts'
import type { UndisturbedClock } from '../../sim/model/clock.ts'
import type { Clock } from '../../world/clock.ts'

type Disturbance = Parameters<UndisturbedClock['apply']>[0]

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

export class Tasks {
  readonly faults = new Map<TaskKind, Fault>()
  readonly held: Task[] = []
  readonly durationUs: number
  readonly #clock: Clock
  readonly #report: (disturbance: Omit<Disturbance, 'node'>) => void

  constructor(clock: Clock, durationUs: number, report: (disturbance: Omit<Disturbance, 'node'>) => void) {
    this.durationUs = durationUs
    this.#clock = clock
    this.#report = report
  }

  start(task: Task): void {
    const fault = this.strike(task.kind)
    const end = fault === undefined ? task.finish : fault.fails ? task.fail : undefined
    if (end !== undefined) return void this.#clock.setTimer(this.durationUs, end)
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
    this.#clock.setTimer(0, end)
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
    const untilUs = lasts ? NEVER : this.#clock.monotonicUs() + 2 * this.durationUs
    this.#report({ resource, untilUs, isLifted: !lasts })
  }
}
