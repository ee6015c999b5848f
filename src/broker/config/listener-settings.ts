/** The listeners' part of `brokerSettings`. `listener-parsing.ts` parses the values, and `node-listeners.ts` validates them. */

/** The default of `controller.listener.names`. Kafka has none. */
export const CONTROLLER_LISTENER = 'CONTROLLER'

/** The index of a protocol is its id in registrations. */
export const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

export const listenerSettings = {
  listeners: {
    type: 'list',
    default: 'PLAINTEXT://:9092',
    isDefaultHidden: true,
    doc: 'The addresses to listen on, as NAME://HOST:PORT,… An empty host means all interfaces. If not set, there is one PLAINTEXT listener at --host and --port.',
  },
  'advertised.listeners': {
    type: 'list',
    default: '',
    isDefaultHidden: true,
    doc: 'The advertised address of each listener, as NAME://HOST:PORT,… If not set, the addresses of listeners are advertised.',
  },
  'listener.security.protocol.map': {
    type: 'string',
    default: 'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    doc: 'The protocol of each listener, as NAME:PROTOCOL,… with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.',
  },
  'controller.listener.names': {
    type: 'list',
    default: '',
    isDefaultHidden: true,
    doc: 'The names of the controller listeners. If not set, CONTROLLER.',
  },
  'inter.broker.listener.name': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    doc: 'The listener that brokers use to connect to each other. If not set, the one named by security.inter.broker.protocol.',
  },
  'security.inter.broker.protocol': {
    type: 'string',
    default: 'PLAINTEXT',
    oneOf: PROTOCOLS,
    doc: 'The protocol between brokers if inter.broker.listener.name is not set.',
  },
  'controller.quorum.bootstrap.servers': {
    type: 'list',
    default: '',
    doc: 'Controllers through which a node finds the leader of a dynamic quorum, as HOST:PORT,…',
  },
} as const
