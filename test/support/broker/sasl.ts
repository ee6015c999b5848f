/** Settings and credentials for simulated clusters with SASL, and a connection that sends whatever a test tells it to. */

import { BrokerCluster, type BrokerClusterOptions } from '../../../src/properties/fixtures/broker-cluster.ts'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { FrameReceiver } from '../../../src/wire/frame-receiver.ts'
import { type ClientSasl, SASL_MECHANISMS, type SaslMechanism } from '../../../src/wire/sasl/client-sasl.ts'
import { LOGIN_MODULES } from '../../../src/wire/sasl/login-modules.ts'
import type { Connection } from '../../../src/world/network.ts'

/** Every password contains "secret", so that a test can search for leaks. */
export const passwordOf = (user: string): string => `${user}-secret`

export function credentials(mechanism: SaslMechanism, username: string, password = passwordOf(username)): ClientSasl {
  if (mechanism === 'OAUTHBEARER') return { mechanism, unsecuredClaims: { sub: username } }
  return { mechanism, username, password }
}

const own = `username="node" password="${passwordOf('node')}"`
const users = ['node', 'alice', 'bob']

/** Both listeners offer every mechanism to the users node, alice and bob. Nodes use PLAIN, and the cluster's client is alice. */
export function startSaslCluster(options: BrokerClusterOptions = {}): Promise<BrokerCluster> {
  const jaas = `KafkaServer {
    ${LOGIN_MODULES.PLAIN} required ${own} ${users.map((user) => `user_${user}="${passwordOf(user)}"`).join(' ')};
    ${LOGIN_MODULES['SCRAM-SHA-256']} required ${own};
    ${LOGIN_MODULES.OAUTHBEARER} required unsecuredLoginStringClaim_sub="node";
  };`
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
  return BrokerCluster.start({
    brokers: 1,
    security: { sasl: credentials('PLAIN', 'alice') },
    scramUsers: mechanisms.flatMap((mechanism) =>
      users.map((name) => ({ mechanism, name, password: passwordOf(name) })),
    ),
    ...options,
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': SASL_MECHANISMS.join(','),
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'internal.sasl.jaas.file': jaas,
      ...options.settings,
    },
  })
}

/** A connection to node 1. */
export class RawConnection {
  readonly #cluster: BrokerCluster
  readonly #connection: Connection
  readonly #frames: Uint8Array[] = []
  /** Whether the broker has closed its side. This side stays open, as that of a careless client does. */
  hasEnded = false

  constructor(cluster: BrokerCluster, port = 9092) {
    this.#cluster = cluster
    const receiver = new FrameReceiver(1_000_000, (frame) => this.#frames.push(frame))
    const end = (): void => {
      this.hasEnded = true
    }
    this.#connection = cluster.clientWorld.network.connect(
      { host: 'node-1', port },
      {
        connected: () => undefined,
        writable: () => undefined,
        ended: end,
        closed: end,
        receiveBuffer: () => receiver.receiveBuffer(),
        received: (count) => void receiver.received(count),
      },
    )
  }

  send(bytes: Uint8Array): void {
    this.#connection.send([bytes])
  }

  /** The next frame, without its length. */
  async receive(): Promise<Uint8Array | 'closed'> {
    await this.#cluster.until('a response or the end', () => this.#frames.length > 0 || this.hasEnded, 60_000)
    return this.#frames.shift() ?? 'closed'
  }

  async ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    version = api.versions.max,
  ): Promise<Decoded<Response> | 'closed'> {
    this.send(encodeRequest(api, version, 1, 'raw', body))
    const frame = await this.receive()
    return frame === 'closed' ? frame : decodeResponse(api, version, frame).body
  }

  /** Sends one message of a mechanism, after a handshake if the mechanism is given. */
  async authenticate(message: string, mechanism?: string) {
    if (mechanism !== undefined) await this.ask(apis.saslHandshake, { mechanism })
    const response = await this.ask(apis.saslAuthenticate, { authBytes: Uint8Array.from(Buffer.from(message)) })
    if (response === 'closed') throw new Error('the broker closed the connection')
    return { ...response, reply: Buffer.from(response.authBytes).toString() }
  }
}
