/** One authentication as the wire shows it, and whether its credentials are right. Source: RFC 4616, RFC 5802, RFC 7628. */

import { decodeUtf8, encodeUtf8 } from '../../../protocol/utf8.ts'
import { fromBase64 } from '../../../wire/sasl/text.ts'
import { simDigests } from '../../devices/sim-cryptography.ts'
import type { Node } from '../nodes/node.ts'
import type { SecurityState } from './security-state.ts'

export interface Login {
  readonly mechanism: string
  /** The client's and the broker's messages in turn, starting with the client's. */
  readonly messages: readonly string[]
}

/** Whether the broker's last message, which came without an error, ends the authentication. */
export function isComplete({ mechanism, messages }: Login): boolean {
  // A broker challenges a token only to reject it.
  if (mechanism === 'OAUTHBEARER') return messages[1] === ''
  return messages.length === (mechanism === 'PLAIN' ? 2 : 4)
}

export function userOf(login: Login): string {
  const [first = ''] = login.messages
  if (login.mechanism === 'OAUTHBEARER') return claimsOf(login).sub
  return (login.mechanism === 'PLAIN' ? first.split('\0')[1] : /,n=([^,]*)/.exec(first)?.[1]) ?? ''
}

/** How long the credentials remain valid by the node's clock. Only tokens expire. */
export function remainingMs(login: Login, node: Node): number {
  return login.mechanism === 'OAUTHBEARER' ? claimsOf(login).exp * 1000 - node.options.wallAtEventMs() : Infinity
}

/** Whether a node with this state must accept the credentials. For SCRAM before the proof, whether it knows the user. */
export function isValid(login: Login, node: Node, { credentials, plainModules }: SecurityState): boolean {
  const { mechanism, messages } = login
  const [first = '', challenge, last] = messages
  const module = node.options.settings[`listener.name.plaintext.${mechanism.toLowerCase()}.sasl.jaas.config`] ?? ''
  if (mechanism === 'PLAIN')
    return (plainModules.get(String(node.id)) ?? module).includes(` user_${userOf(login)}="${first.split('\0')[2]}"`)
  if (mechanism === 'OAUTHBEARER')
    return remainingMs(login, node) + Number(/AllowableClockSkewMs="(\d+)"/.exec(module)?.[1] ?? 0) > 0
  const algorithm = mechanism === 'SCRAM-SHA-256' ? 'SHA-256' : 'SHA-512'
  const credential = credentials.get(`${userOf(login)}/${algorithm === 'SHA-256' ? 1 : 2}`)
  if (credential === undefined || last === undefined) return credential !== undefined
  const [withoutProof, proof = ''] = last.split(',p=')
  const transcript = [first.slice(first.indexOf(',n=') + 1), challenge, withoutProof].join(',')
  const signature = simDigests.hmac(algorithm, credential.storedKey, encodeUtf8(transcript))
  const clientKey = (fromBase64(proof) ?? signature).map((byte, at) => byte ^ signature[at]!)
  return simDigests.hash(algorithm, clientKey).join() === credential.storedKey.join()
}

function claimsOf({ messages: [first = ''] }: Login): { readonly sub: string; readonly exp: number } {
  const payload = fromBase64(/Bearer [\w-]*\.([\w-]*)\./.exec(first)?.[1] ?? '')
  return JSON.parse((payload && decodeUtf8(payload)) || '{"sub": "", "exp": 0}')
}
