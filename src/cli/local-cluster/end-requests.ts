/** Requests to stop a cluster, from signals or keys. The first starts a clean stop, and any later one forces it. */

/** Closing the terminal sends SIGHUP. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export class EndRequests {
  /** Resolves with the source of the first request. */
  readonly asked: Promise<string>
  readonly #onSecond: () => void
  readonly #onSignal = (signal: string): void => this.ask(signal)
  #wasAsked = false
  #settle: (by: string) => void = () => undefined

  /** Starts listening for signals. */
  constructor(onSecond: () => void) {
    this.#onSecond = onSecond
    this.asked = new Promise((resolve) => {
      this.#settle = resolve
    })
    for (const signal of SIGNALS) process.on(signal, this.#onSignal)
  }

  ask(by: string): void {
    if (this.#wasAsked) this.#onSecond()
    this.#wasAsked = true
    this.#settle(by)
  }

  dispose(): void {
    for (const signal of SIGNALS) process.off(signal, this.#onSignal)
  }
}
