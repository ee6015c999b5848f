/**
 * The network's interface for fault injection. The injector is called for each connection attempt, each `send` and each
 * segment. It sees the sent bytes, so that a trigger can be "the third Fetch from 2 to 1". It returns a verdict, or
 * undefined to let the operation pass. The network applies verdicts without further draws.
 */

/** One direction of one connection. */
export interface Flow {
  /** The sending node. */
  readonly from: number
  /** The receiving node. */
  readonly to: number
  /** Numbers the run's connections from 1, in the order of their attempts. */
  readonly connection: number
  /** True if the sender opened the connection. In Kafka's protocol, this direction carries requests. */
  readonly byOpener: boolean
  /** The listener's port. */
  readonly port: number
  /** The bytes sent so far in this direction. In `onSend`, this excludes the parts being sent. */
  readonly sentBytes: number
  readonly deliveredBytes: number
}

export interface ConnectAttempt {
  readonly from: number
  readonly to: number
  readonly connection: number
  readonly port: number
}

export type ConnectVerdict =
  /** The attempt is refused, as if nothing were listening. */
  | { readonly kind: 'refuse' }
  /** The attempt arrives that much later. */
  | { readonly kind: 'delay'; readonly us: number }
  /** The attempt gets no response and times out. */
  | { readonly kind: 'blackhole' }

/**
 * Delays these bytes and all later ones. With `resetsSender`, the sender sees a reset immediately and the receiver sees
 * it after these bytes, as with a proxy that still forwards what it has read.
 */
export interface Delay {
  readonly kind: 'delay'
  readonly us: number
  readonly resetsSender?: boolean
}

export type SegmentVerdict =
  | Delay
  /** Nothing arrives in this direction before `untilUs`, which may be `NEVER`. */
  | { readonly kind: 'stall'; readonly untilUs: number }
  /** These bytes are lost and both sides see a reset. */
  | { readonly kind: 'reset' }
  /** These bytes are delivered, and then both sides see a reset, so no response arrives. */
  | { readonly kind: 'resetAfter' }
  /** For a `send`: only the first half of its bytes is delivered, and then both sides see a reset. */
  | { readonly kind: 'torn' }

export interface NetworkInjector {
  onConnect?(attempt: ConnectAttempt): ConnectVerdict | undefined
  /** Called before the parts of a `send` are queued. It must not modify or retain them. */
  onSend?(flow: Flow, parts: readonly Uint8Array[]): SegmentVerdict | undefined
  /** Called before a segment of `count` bytes is sent. */
  onSegment?(flow: Flow, count: number): SegmentVerdict | undefined
  /** Called after bytes were delivered, before the receiver is notified. */
  onDelivered?(flow: Flow): void
}

/** Selects directions of connections. An absent field matches any node. */
export interface FlowFilter {
  readonly from?: number
  readonly to?: number
}
