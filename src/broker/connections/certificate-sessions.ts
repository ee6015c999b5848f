/** The sessions on an SSL listener, whose clients are identified by their certificates. */

import { assert } from '../../world/assert.ts'
import type { Connection } from '../../world/network.ts'
import { parseMappingRules } from '../config/principal-mapping.ts'
import { ANONYMOUS, type Session } from '../handlers/request-context.ts'

/** For a connection whose handshake is complete. Returns undefined if no mapping rule matches its certificate. */
export type CertificateSessions = (connection: Pick<Connection, 'peerName' | 'remote'>) => Session | undefined

export function certificateSessions(mappingRules: string): CertificateSessions {
  const userOf = parseMappingRules(mappingRules)
  assert(typeof userOf !== 'string', 'the mapping rules were validated with the listeners')
  return ({ peerName, remote }) => {
    const about = { securityProtocol: 'SSL', clientHost: remote.host } as const
    if (peerName === undefined) return { ...about, principal: ANONYMOUS }
    const user = userOf(peerName)
    return user === undefined ? undefined : { ...about, principal: `User:${user}` }
  }
}
