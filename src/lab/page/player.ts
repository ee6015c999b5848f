/** The cursor, which is the moment that the page shows, and the ways to move it: playing, stepping and jumping. */

/** Virtual seconds in one real second. */
export const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5] as const

export class Player {
  /** Returns the cursor after that much playing time. */
  pace = (atUs: number, elapsedUs: number): number => atUs + elapsedUs
  #endUs: number
  readonly #onMoved: () => void
  #atUs = 0
  #speed = 1
  #isPlaying = false
  #drawnMs = 0
  /** Where playback pauses. */
  #stopUs = 0
  #frameRequest = 0

  /** `onMoved` is called when the cursor moves, and when playback starts or stops. */
  constructor(endUs: number, onMoved: () => void) {
    this.#endUs = endUs
    this.#onMoved = onMoved
  }

  get atUs(): number {
    return this.#atUs
  }

  get endUs(): number {
    return this.#endUs
  }

  /** The end changes when a longer or shorter run is shown. */
  set endUs(endUs: number) {
    this.#endUs = endUs
    this.#atUs = Math.min(endUs, this.#atUs)
  }

  get isPlaying(): boolean {
    return this.#isPlaying
  }

  get speed(): number {
    return this.#speed
  }

  set speed(speed: number) {
    this.#speed = speed
    this.#onMoved()
  }

  toggle(): void {
    if (this.#isPlaying) return this.pause()
    if (this.#atUs >= this.#endUs) this.#atUs = 0
    this.playUntil(Number.POSITIVE_INFINITY)
  }

  /** Plays from the cursor, and pauses at that time or at the end. */
  playUntil(stopUs: number): void {
    this.#stopUs = Math.max(stopUs, this.#atUs)
    this.#isPlaying = true
    this.#drawnMs = performance.now()
    cancelAnimationFrame(this.#frameRequest)
    this.#frameRequest = requestAnimationFrame((nowMs) => this.#frame(nowMs))
    this.#onMoved()
  }

  pause(): void {
    this.#isPlaying = false
    this.#onMoved()
  }

  /** Moves the cursor and pauses. */
  goTo(atUs: number): void {
    this.#atUs = Math.min(this.#endUs, Math.max(0, atUs))
    this.pause()
  }

  #frame(nowMs: number): void {
    if (!this.#isPlaying) return
    const stopUs = Math.min(this.#stopUs, this.#endUs)
    this.#atUs = Math.min(stopUs, this.pace(this.#atUs, Math.max(0, nowMs - this.#drawnMs) * 1000 * this.#speed))
    this.#drawnMs = nowMs
    if (this.#atUs >= stopUs) return this.pause()
    this.#frameRequest = requestAnimationFrame((nextMs) => this.#frame(nextMs))
    this.#onMoved()
  }
}
