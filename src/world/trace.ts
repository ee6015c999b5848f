/**
 * Typed events that a node emits about its decisions and state, for invariants, timelines and tests. The emitting
 * modules define the event types (`src/broker/observe`, `src/client`).
 */
export interface Trace {
  /** False if there is no listener, so callers can skip building events. */
  readonly listening: boolean
  /** Emits an event, which must not be changed afterwards. Listeners must not call back into the node. */
  emit(event: TraceEvent): void
}

export interface TraceEvent {
  readonly type: string
}

/** A trace without listeners. */
export const silentTrace: Trace = { listening: false, emit: () => undefined }
