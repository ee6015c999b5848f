/**
 * The switches that planted code calls, through the global `plantedSwitches`.
 *
 * A switch that is off leaves the behaviour as it was. On or off, it records whether its change made a difference at
 * that place, or would have. A run in which it would not have is the same with and without the change.
 */

export class Switches {
  #on: ReadonlySet<number> = new Set()
  #reached = new Set<number>()

  /** Begins a run with these changes switched on. */
  reset(on: readonly number[]): void {
    this.#on = new Set(on)
    this.#reached = new Set()
  }

  /** The changes that have made a difference since `reset`, or would have. */
  get reached(): readonly number[] {
    return [...this.#reached]
  }

  isOn(change: number): boolean {
    this.#reached.add(change)
    return this.#on.has(change)
  }

  negate(change: number, condition: unknown): unknown {
    return this.isOn(change) ? !condition : condition
  }

  /** A comparison whose change includes or excludes the boundary, which matters only if both sides are equal. */
  compare(change: number, left: number, operator: '<' | '<=' | '>' | '>=', right: number): boolean {
    if (left <= right && left >= right) return operator.endsWith('=') !== this.isOn(change)
    return operator.startsWith('<') ? left < right : left > right
  }
}
