/** The SASL settings. Part of `brokerSettings`. `listener-sasl.ts` and `node-sasl.ts` check them against the listeners. */

import type { Setting } from '../setting.ts'

/** Kafka's names and defaults. */
export const saslSettings = {
  'sasl.enabled.mechanisms': {
    type: 'list',
    default: 'GSSAPI',
    perListener: true,
    doc: 'The mechanisms of a SASL listener: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. GSSAPI is not supported.',
  },
  'sasl.jaas.config': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    isSecret: true,
    perListener: 'mechanism',
    doc: 'The login module of a mechanism, with the users of PLAIN and the credentials with which this node connects to others.',
  },
  'sasl.mechanism.inter.broker.protocol': {
    type: 'string',
    default: 'GSSAPI',
    doc: 'The mechanism with which this broker authenticates to other brokers, if the inter-broker listener uses SASL.',
  },
  'sasl.mechanism.controller.protocol': {
    type: 'string',
    default: 'GSSAPI',
    doc: 'The mechanism with which this node authenticates to the controllers, if their listener uses SASL.',
  },
  'connections.max.reauth.ms': {
    type: 'long',
    default: 0,
    perListener: 'mechanism',
    doc: 'The longest lifetime of a SASL session. A connection is closed if it is used later without re-authentication. 0 means no limit.',
  },
  'connection.failed.authentication.delay.ms': {
    type: 'int',
    default: 100,
    min: 0,
    doc: 'How long the response to a failed SASL authentication is delayed.',
  },
  'sasl.server.max.receive.size': {
    type: 'int',
    default: 524_288,
    min: 1,
    minAsked: 1024,
    perListener: true,
    doc: 'The maximum size of a request before the client has authenticated.',
  },
  'sasl.server.callback.handler.class': {
    type: 'class',
    default: '',
    isDefaultHidden: true,
    perListener: 'mechanism',
    doc: "Chooses between Kafka's two validators of OAUTHBEARER tokens. If not set, tokens must be signed if there is a JWKS URL.",
  },
  'sasl.oauthbearer.jwks.endpoint.url': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    perListener: 'mechanism',
    doc: 'The file: URL of the JSON Web Key Set that verifies signed tokens. The file is read again when it changes.',
  },
  'sasl.oauthbearer.expected.audience': {
    type: 'list',
    default: '',
    perListener: 'mechanism',
    doc: 'A signed token must name one of these audiences. If there are none, it must name no audience.',
  },
  'sasl.oauthbearer.expected.issuer': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    perListener: 'mechanism',
    doc: 'The issuer that a signed token must name. If not set, any.',
  },
  'sasl.oauthbearer.clock.skew.seconds': {
    type: 'int',
    default: 30,
    min: 0,
    perListener: 'mechanism',
    doc: 'The tolerance for the times in a signed token.',
  },
  'sasl.oauthbearer.sub.claim.name': {
    type: 'string',
    default: 'sub',
    perListener: 'mechanism',
    doc: 'The claim of a signed token that has the name of the principal.',
  },
  'sasl.oauthbearer.scope.claim.name': {
    type: 'string',
    default: 'scope',
    perListener: 'mechanism',
    doc: 'The claim of a signed token that has its scopes. As in Kafka, they do not affect authorization.',
  },
  'internal.sasl.jaas.file': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    isHiddenUnlessSet: true,
    isSecret: true,
    doc: 'The text of a JAAS file. The samsa command sets it from the file that java.security.auth.login.config names.',
  },
  'internal.sasl.authentication.timeout.ms': {
    type: 'int',
    default: 30_000,
    min: 1,
    isHiddenUnlessSet: true,
    doc: 'How long a connection of a SASL listener may take to authenticate, or to re-authenticate.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
