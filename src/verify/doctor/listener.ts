/**
 * Identifies what listens on a port. A broker responds to ApiVersions before authentication, but to nothing else, so a
 * connection that closes on the second request indicates SASL. A port that does not respond in plaintext is tried with
 * TLS. A controller is recognised because it does not support Metadata.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { ApiVersionsResponse } from '../../protocol/messages/18-api-versions.ts'
import type { Message } from '../../protocol/schema.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { WireError } from '../../wire/wire-error.ts'
import type { Address } from '../../world/network.ts'
import {
  Conversation,
  type Conversing,
  NoResponse,
  type Silence,
  type Surroundings,
  type Transport,
} from './conversation.ts'
import { SecuredConversation } from './secured-conversation.ts'

/** A broker that serves this command. The caller must close the conversation. */
export interface OpenBroker {
  readonly kind: 'broker'
  readonly conversation: Conversing
  readonly versions: ApiVersionsResponse['apiKeys']
  readonly cluster: MetadataResponse
}

/** Anything that is not such a broker, including nothing at all. */
export interface OtherListener {
  readonly kind: 'other'
  /** True for a broker that requires authentication. */
  readonly isBroker: boolean
  /** A clause that describes what was found. */
  readonly problem: string
  /** What to do about it. */
  readonly next: string
  /** Set if nothing responded at all. */
  readonly silence?: Silence | undefined
}

/** Identifies the listener at an address. `transport` is tried first, because the brokers of a cluster use the same one. */
export async function identifyListener(
  address: Address,
  around: Surroundings,
  transport: Transport = 'plaintext',
): Promise<OpenBroker | OtherListener> {
  if (around.security !== undefined) return identifyWith(around.security, address, around)
  const first = await probe(address, around, transport)
  if (!(first instanceof NoResponse)) return first
  const mayBeTls = wasAccepted(first) && transport === 'plaintext' && !isHttp(first)
  const secure = mayBeTls ? await probe(address, around, 'tls') : first
  if (!(secure instanceof NoResponse)) return secure
  if (!wasAccepted(secure) || (transport === 'plaintext' && !mayBeTls)) return describeFailure(address, first)
  return secure.code === 'ENDED' ? behindTls() : describeFailure(address, secure)
}

/** If the settings do not work, the listener is tried without them, to find out what it expects. */
async function identifyWith(
  security: ClientSecurity,
  address: Address,
  around: Surroundings,
): Promise<OpenBroker | OtherListener> {
  const wrong = (problem: string): OtherListener => ({ kind: 'other', isBroker: false, problem, next: CHECK_CONFIG })
  const conversation = await SecuredConversation.open(address, security, around)
  if (conversation instanceof WireError && conversation.code === 'AUTHENTICATION_FAILED')
    return wrong(conversation.message)
  if (!(conversation instanceof WireError)) {
    const served = await describeBroker(conversation).catch((error: unknown) => {
      if (error instanceof NoResponse) return undefined
      throw error
    })
    if (served !== undefined) return served
    conversation.close()
  }
  const found = await identifyListener(address, { ...around, security: undefined })
  // If a broker accepts connections, a refusal came from the login, such as from a token endpoint that is down.
  const ofLogin =
    conversation instanceof WireError && conversation.code === 'REFUSED' ? conversation.message : undefined
  if (found.kind === 'other') return found.isBroker ? wrong(ofLogin ?? found.problem) : found
  found.conversation.close()
  const protocol = found.conversation.transport === 'tls' ? 'SSL' : 'PLAINTEXT'
  return wrong(`the Kafka broker there responds with security.protocol=${protocol}, but not with the given settings`)
}

const CHECK_CONFIG = 'check the file of --command-config'

/** Returns undefined if the broker closes the connection on Metadata. @throws {NoResponse} */
async function describeBroker(conversation: Conversing): Promise<OpenBroker | OtherListener | undefined> {
  // Every broker since Kafka 0.10 supports version 0.
  const { apiKeys: versions } = await conversation.ask(apis.apiVersions, 0, {})
  const version = sharedVersion(versions, apis.metadata)
  if (version === undefined) return withoutMetadata(versions, conversation)
  const everything = { topics: null, allowAutoTopicCreation: false }
  const cluster = await conversation.ask(apis.metadata, version, everything).catch((error: unknown) => {
    if (error instanceof NoResponse && error.code === 'ENDED') return undefined
    throw error
  })
  return cluster && { kind: 'broker', conversation, versions, cluster }
}

/** The highest version of the API that both sides support, or undefined if there is none. */
export function sharedVersion<Request extends Message, Response extends Message>(
  versions: OpenBroker['versions'],
  api: Api<Request, Response>,
): number | undefined {
  const theirs = versions.find(({ apiKey }) => apiKey === api.key)
  if (theirs === undefined) return undefined
  const shared = Math.min(theirs.maxVersion, api.versions.max)
  return shared >= Math.max(theirs.minVersion, api.versions.min) ? shared : undefined
}

async function probe(
  address: Address,
  around: Surroundings,
  transport: Transport,
): Promise<OpenBroker | OtherListener | NoResponse> {
  let conversation: Conversation | undefined
  try {
    conversation = await Conversation.open(address, transport, around)
    const served = await describeBroker(conversation)
    if (served !== undefined) return served
    conversation.close()
    return await behindSasl(address, around, transport)
  } catch (error) {
    conversation?.close()
    if (error instanceof NoResponse) return error
    throw error
  }
}

function withoutMetadata(versions: OpenBroker['versions'], conversation: Conversing): OtherListener {
  conversation.close()
  const isController = versions.some(({ apiKey }) => apiKey === apis.vote.key)
  if (!isController) {
    const next = 'use a broker of Kafka 0.10 or newer'
    return {
      kind: 'other',
      isBroker: false,
      problem: 'the server supports no compatible version of Metadata',
      next,
    }
  }
  const next = "connect to a broker's port instead: one in `listeners` that is not in `controller.listener.names`"
  return { kind: 'other', isBroker: false, problem: 'that is the port of a controller, which serves no clients', next }
}

/** Asks for the SASL mechanisms on a new connection, because the broker has closed the first one. */
async function behindSasl(address: Address, around: Surroundings, transport: Transport): Promise<OtherListener> {
  const conversation = await Conversation.open(address, transport, around)
  try {
    const { mechanisms } = await conversation.ask(apis.saslHandshake, 1, { mechanism: 'PLAIN' })
    const protocol = transport === 'tls' ? 'SASL_SSL' : 'SASL_PLAINTEXT'
    const names = mechanisms.length === 0 ? '' : ` (${mechanisms.join(', ')})`
    const problem = `the Kafka broker there requires clients to log in with SASL${names}`
    const next = `set security.protocol=${protocol} and credentials in clients; the cluster itself was not checked without --command-config`
    return { kind: 'other', isBroker: true, problem, next }
  } finally {
    conversation.close()
  }
}

function behindTls(): OtherListener {
  const problem = 'it expects TLS, and closes connections that have no client certificate'
  const next =
    'if it is a Kafka broker, set security.protocol=SSL and a keystore in clients; the cluster itself was not checked without --command-config'
  return { kind: 'other', isBroker: true, problem, next }
}

/** Whether something accepted the connection. */
function wasAccepted({ code }: NoResponse): boolean {
  return code === 'ENDED' || code === 'SILENT' || code === 'NOT_KAFKA'
}

function isHttp({ said }: NoResponse): boolean {
  return said.subarray(0, 5).toString('latin1') === 'HTTP/'
}

function describeFailure({ host }: Address, failure: NoResponse): OtherListener {
  const silence = failure.code === 'NOT_KAFKA' ? undefined : failure.code
  const other = (problem: string, next: string): OtherListener => ({
    kind: 'other',
    isBroker: false,
    problem,
    next,
    silence,
  })
  const otherPort = 'look up the port of the broker: Kafka listens on 9092 unless `listeners` says otherwise'
  switch (failure.code) {
    case 'NO_NAME':
      return other(`this machine cannot resolve the name "${host}"`, 'check the spelling, or use an IP address')
    case 'REFUSED':
      return other('nothing listens there', 'start the broker, or check its port')
    case 'NO_WAY':
      return other(`this machine cannot reach it (${failure.message})`, 'check the address and the network')
    case 'NO_CONNECTION':
      return other('the connection timed out', 'check the address, and firewalls between here and there')
    case 'SILENT':
      return other(
        'something accepts connections there but does not respond',
        `if it is a broker, check whether it is paused or overloaded; otherwise ${otherPort}`,
      )
    case 'NO_TLS':
    case 'ENDED':
      return other(
        'something accepts connections there and closes them',
        `it may be a forwarded port whose broker is down; otherwise ${otherPort}`,
      )
    case 'NOT_KAFKA':
      return other(
        isHttp(failure) ? 'a web server responds there, not Kafka' : 'the server there is not Kafka',
        otherPort,
      )
  }
}
