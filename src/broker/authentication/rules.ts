/** The safety rules of authentication. `authenticationRules` has the correct ones; a mutant replaces one of them. */

import { apis } from '../../protocol/apis.ts'

export interface AuthenticationRules {
  /** Whether a request is served on a connection that has not begun its handshake. KIP-43. */
  isServedBeforeHandshake(apiKey: number): boolean
  /** Whether a session has ended. Both times are monotonic. KIP-368. */
  hasExpired(nowUs: number, expiresAtUs: number): boolean
  /** Whether re-authentication as this principal renews the session of another. KIP-368. */
  mayRenew(sessionPrincipal: string, principal: string): boolean
  /** Whether the later logins on an open listener use its changed settings. KIP-226. */
  readonly followsChangedSettings: boolean
}

export const authenticationRules: AuthenticationRules = {
  isServedBeforeHandshake: (apiKey) => apiKey === apis.apiVersions.key,
  hasExpired: (nowUs, expiresAtUs) => nowUs >= expiresAtUs,
  mayRenew: (sessionPrincipal, principal) => principal === sessionPrincipal,
  followsChangedSettings: true,
}
