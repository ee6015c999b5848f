/**
 * The two ways in which a run fails to end: events keep firing while time does not advance, or the event limit is
 * exceeded. Both point to the simulated code or to the limits, not to the loop.
 */

export type SimulatorStuckCode = 'ZERO_TIME_LOOP' | 'TOO_MANY_EVENTS'

/** The run was aborted. `code` gives the reason, and the message names the next event. */
export class SimulatorStuck extends Error {
  override readonly name = 'SimulatorStuck'
  readonly code: SimulatorStuckCode
  /** The virtual time of the first event that did not fire, in microseconds. */
  readonly timeUs: number
  /** The node of that event. */
  readonly node: number

  constructor(code: SimulatorStuckCode, at: { readonly timeUs: number; readonly node: number }, message: string) {
    super(message)
    this.code = code
    this.timeUs = at.timeUs
    this.node = at.node
  }
}
