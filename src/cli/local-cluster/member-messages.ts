/** The IPC messages between `samsa up --brokers` and its broker processes. */

/** `leave` requests a controlled shutdown, and `stop` then ends the broker. Both are idempotent. */
export type ToMember = 'leave' | 'stop'

/** `ready`: clients can connect. `left`: the controlled shutdown is complete. */
export type FromMember = 'ready' | 'left'
