import { apis } from '../../../protocol/apis.ts'
import { guarantee } from '../invariant.ts'

export const loginsAreVerified = guarantee('S40 logins are verified', {
  statement:
    'A login succeeds if and only if its credentials are right, as the node has them. Re-authentication cannot change the user.',
  source: 'KIP-43; KIP-84; KIP-255; KIP-368; KIP-554',
  LoginEnded(_, { node, request, mechanism, user, isAccepted, verdicts, previous }, model) {
    const what = `${model.node(node).name} ${isAccepted ? 'accepted' : 'refused'} the ${mechanism} login of ${user} (${request.clientId})`
    if (previous !== undefined && previous.user !== user)
      return !isAccepted || { about: 'renewal', message: `${what} on a connection of ${previous.user}` }
    if (verdicts.includes(isAccepted)) return true
    return {
      about: 'credentials',
      message: `${what}, although its credentials are ${isAccepted ? 'wrong' : 'right'}`,
    }
  },
})

export const onlySessionsAreServed = guarantee('S40 only sessions are served', {
  statement:
    'Before a connection has authenticated, only ApiVersions is served. After its session has expired, nothing is.',
  source: 'KIP-43; KIP-368',
  Served(_, { node, request, session }, model) {
    if (session === undefined ? request.api === apis.apiVersions : request.atUs <= session.expiredUs) return true
    const what = `${model.node(node).name} served the ${request.api.name} request of ${request.clientId}`
    if (session === undefined) return { about: 'unauthenticated', message: `${what}, which has not authenticated` }
    const lateMs = Math.round((request.atUs - session.expiredUs) / 1000)
    return { about: 'expired', message: `${what}, which was sent ${lateMs} ms after its session had expired` }
  },
})

export const sessionsLast = guarantee('S40 sessions last', {
  statement: 'A node ends a session only after its lifetime.',
  source: 'KIP-368',
  SessionEnded: (_, { node, request, mayBeDue }, model) =>
    mayBeDue ||
    `${model.node(node).name} refused the ${request.api.name} request of ${request.clientId} before its session had expired`,
})
