/** The TLS part of `brokerSettings`. `tls-options.ts` converts the values. Each can have a listener's prefix. */

const unset = { type: 'string', default: '', isDefaultHidden: true, perListener: true } as const
const secret = { ...unset, isSecret: true } as const
const forbidden = { type: 'boolean', default: false, perListener: true } as const
const storeType = {
  type: 'string',
  default: 'JKS',
  each: /^(JKS|JCEKS|PKCS12|PEM)$/i,
  perListener: true,
  doc: 'JKS, JCEKS, PKCS12 or PEM. The content of the store decides how it is read.',
} as const

export const tlsSettings = {
  'ssl.keystore.location': { ...unset, doc: 'A file with the private key and its certificates.' },
  'ssl.keystore.password': { ...secret, doc: 'The password of the key store.' },
  'ssl.keystore.type': storeType,
  'ssl.keystore.key': { ...secret, doc: 'The private key as PEM text, instead of ssl.keystore.location.' },
  'ssl.keystore.certificate.chain': { ...secret, doc: 'The certificates for ssl.keystore.key, as PEM text.' },
  'ssl.key.password': { ...secret, doc: 'The password of the private key. If not set, that of the key store.' },
  'ssl.truststore.location': {
    ...unset,
    doc: "A file or directory with the trusted certificates. If none are given, Node's authorities are trusted.",
  },
  'ssl.truststore.password': { ...secret, doc: 'The password of the trust store.' },
  'ssl.truststore.type': storeType,
  'ssl.truststore.certificates': {
    ...secret,
    doc: 'The trusted certificates as PEM text, instead of ssl.truststore.location.',
  },
  'ssl.allow.dn.changes': {
    ...forbidden,
    doc: 'Whether a certificate that is set at runtime may have another subject.',
  },
  'ssl.allow.san.changes': {
    ...forbidden,
    doc: 'Whether a certificate that is set at runtime may lack host names of the old one.',
  },
  'ssl.client.auth': {
    type: 'string',
    default: 'none',
    oneOf: ['required', 'requested', 'none'],
    ignoresCase: true,
    perListener: true,
    doc: "Whether clients must or may send a certificate. A SASL_SSL listener uses only a value with the listener's prefix.",
  },
  'ssl.principal.mapping.rules': {
    type: 'string',
    default: 'DEFAULT',
    perListener: true,
    doc: "How the subject of a client's certificate becomes its user name: a list of RULE:pattern/replacement/ and DEFAULT.",
  },
  'ssl.endpoint.identification.algorithm': {
    type: 'string',
    default: 'https',
    oneOf: ['https', ''],
    ignoresCase: true,
    perListener: true,
    doc: "With https, a node checks that another node's certificate is for the host that it connects to. Empty turns that off.",
  },
  'ssl.enabled.protocols': {
    type: 'list',
    default: 'TLSv1.2,TLSv1.3',
    perListener: true,
    doc: 'The versions of TLS. Versions before 1.2 are never used.',
  },
  'ssl.cipher.suites': {
    type: 'list',
    default: '',
    perListener: true,
    doc: "The cipher suites by Java's names, in order of preference. If empty, those of Node.",
  },
} as const
