/**
 * The pending timers, ordered by deadline and then by creation.
 *
 * Each timer knows its index in the binary heap, so a cancelled one is removed at once. A busy node sets and cancels a
 * timer per request, and keeping those until their deadlines would take most of its memory.
 */

/** A timer. `place` is its index in the heap, or -1. A timer that was removed because it is due can still be cancelled. */
export interface HeapTimer {
  readonly deadlineUs: number
  readonly sequence: number
  readonly fire: () => void
  place: number
  isCancelled: boolean
}

/** A timer can be in only one heap. Adding and removing take logarithmic time. */
export class TimerHeap {
  readonly #timers: HeapTimer[] = []

  /** The timer that is due first. */
  get first(): HeapTimer | undefined {
    return this.#timers[0]
  }

  add(timer: HeapTimer): void {
    this.#timers.push(timer)
    this.#rise(timer, this.#timers.length - 1)
  }

  /** Removes the timer, if it is in the heap. */
  remove(timer: HeapTimer): void {
    const place = timer.place
    if (place < 0) return
    timer.place = -1
    const last = this.#timers.pop() as HeapTimer
    if (last === timer) return
    this.#rise(last, place)
    this.#sink(last, last.place)
  }

  clear(): void {
    for (const timer of this.#timers) timer.place = -1
    this.#timers.length = 0
  }

  #rise(timer: HeapTimer, from: number): void {
    let place = from
    while (place > 0) {
      const parentPlace = (place - 1) >> 1
      const parent = this.#timers[parentPlace] as HeapTimer
      if (!isBefore(timer, parent)) break
      this.#put(parent, place)
      place = parentPlace
    }
    this.#put(timer, place)
  }

  #sink(timer: HeapTimer, from: number): void {
    let place = from
    for (;;) {
      const left = 2 * place + 1
      if (left >= this.#timers.length) break
      const right = left + 1
      let childPlace = left
      if (right < this.#timers.length && isBefore(this.#timers[right] as HeapTimer, this.#timers[left] as HeapTimer)) {
        childPlace = right
      }
      const child = this.#timers[childPlace] as HeapTimer
      if (!isBefore(child, timer)) break
      this.#put(child, place)
      place = childPlace
    }
    this.#put(timer, place)
  }

  #put(timer: HeapTimer, place: number): void {
    this.#timers[place] = timer
    timer.place = place
  }
}

function isBefore(a: HeapTimer, b: HeapTimer): boolean {
  return a.deadlineUs < b.deadlineUs || (a.deadlineUs === b.deadlineUs && a.sequence < b.sequence)
}
