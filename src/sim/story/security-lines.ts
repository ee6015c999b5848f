/** Describes the logins of clients, and the ends of their sessions. */

import type { Narration } from './narration.ts'

export const securityLines: Narration = {
  LoginEnded: ({ node, request, mechanism, user, isAccepted, previous }, model) => {
    const client = request.clientId ?? 'a client'
    const renewal = previous === undefined ? '' : `, on a connection of ${previous.user}`
    const sessionMs = model.node(node).options.settings['connections.max.reauth.ms']
    const lifetime = isAccepted && sessionMs !== undefined ? `; a session lasts at most ${sessionMs} ms` : ''
    const what = `${isAccepted ? 'accepts' : 'rejects'} the ${mechanism} login of ${client} as ${user}${renewal}${lifetime}`
    return { what, kind: 'decision', client }
  },
  SessionExpired: ({ clientId }) => {
    const client = clientId ?? 'a client'
    return { what: `closes a connection of ${client}, because its session has expired`, kind: 'decision', client }
  },
}
