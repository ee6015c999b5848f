/**
 * The requests to the process of the measured node, and its responses. They are plain values, and one request runs at a
 * time.
 */

/** The options of the measured node. */
export interface NodeOptions {
  /** Null for a disk in memory. */
  readonly directory: string | null
  /** The port of the controller listener. */
  readonly port: number
  readonly roles: 'controller' | 'broker,controller'
}

export type ControllerJob =
  /** Starts the node, or restarts it from its disk as after a kill. It responds when the controller is active. */
  | { readonly kind: 'start'; readonly node: NodeOptions }
  /** Watches the event loop from now on. */
  | { readonly kind: 'watch' }
  /** Waits until the event loop is idle, and reports how long it was blocked since `watch`. */
  | { readonly kind: 'unwatch' }
  /** Collects garbage, and reports the size of the heap. */
  | { readonly kind: 'measure-heap' }
  /** Writes a snapshot of the node's image, in the same way as the node's periodic snapshots. */
  | { readonly kind: 'snapshot' }
  /** Loads the newest snapshot into a separate image, and reports the cost of that. */
  | { readonly kind: 'measure-image' }

export type ControllerAnswer =
  | { readonly kind: 'started'; readonly ms: number }
  | { readonly kind: 'watching' }
  | ({ readonly kind: 'watched' } & Holds)
  | { readonly kind: 'heap'; readonly bytes: number }
  | { readonly kind: 'snapshot'; readonly ms: number; readonly bytes: number }
  | { readonly kind: 'image'; readonly bytes: number }
  | { readonly kind: 'failed'; readonly reason: string }

/** The longest time for which an event loop was blocked. */
export interface Holds {
  /** In ms of wall time, which includes delays from other processes. */
  readonly longestMs: number
  /** In ms of CPU time of the loop's own thread. Undefined if the system does not report it. */
  readonly longestCpuMs: number | undefined
}
