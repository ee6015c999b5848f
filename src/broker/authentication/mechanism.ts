/** The interface of a SASL mechanism on the broker. */

/** Evaluates one message of a client, and calls `done` once, now or later. */
export type Evaluate = (message: string, done: (step: ServerStep) => void) => void

export type ServerStep = Challenge | Authenticated | Failed

interface Challenge {
  readonly kind: 'challenge'
  readonly reply: string
  readonly next: Evaluate
  /** Set if the challenge tells the client that it is rejected. Some clients never send the message that would make it fail. */
  readonly failure?: Failed
}

export interface Authenticated {
  readonly kind: 'authenticated'
  readonly reply: string
  readonly user: string
  /** The wall time at which the credential expires, if it does. */
  readonly expiresAtMs?: number
}

export interface Failed {
  readonly kind: 'failed'
  /** For the broker's log. It names a user only if that user exists, because people type passwords in the wrong field. */
  readonly reason: string
  /** For the client. Default: a text that is the same for all reasons. */
  readonly message?: string
}

export function failed(reason: string, message?: string): Failed {
  return message === undefined ? { kind: 'failed', reason } : { kind: 'failed', reason, message }
}

/** The failure of a client that asks to act for somebody else. */
export const otherAuthorizationId = failed(
  'the authorization id is not the user name',
  'Authentication failed: Client requested an authorization id that is different from username',
)

/** Quotes a client's text for a log line or a message. */
export function quoted(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text)
}
