/**
 * The options of a TLS connection, as plain data. The world reads the files and performs the handshake, so that the
 * code above it sees only bytes and the peer's name.
 */

/** A file in JKS, JCEKS, PKCS12 or PEM format, which is recognised by its content. A trust store may also be a directory. */
export interface TlsStore {
  /** A path of the machine, not of the world's disk. */
  readonly location: string
  readonly password?: string
}

/** One side's identity, the authorities that it trusts, and what it negotiates. */
export interface TlsOptions {
  /** The trusted certificates, as PEM text. Without this and `trustStore`, the platform's authorities are trusted. */
  readonly ca?: string
  readonly trustStore?: TlsStore
  /** This side's certificate and those of its issuers, as PEM text. It needs `key`. */
  readonly cert?: string
  /** This side's private key, as PEM text. */
  readonly key?: string
  /** A file with the private key and its certificates, instead of `key` and `cert`. */
  readonly keyStore?: TlsStore
  /** Decrypts the private key. Default: the password of `keyStore`. */
  readonly keyPassword?: string
  /** Default: `TLSv1.2` and `TLSv1.3`. */
  readonly protocols?: readonly string[]
  /** Standard names, such as `TLS_AES_128_GCM_SHA256`, in order of preference. Default: the platform's. */
  readonly cipherSuites?: readonly string[]
  /** Whether a client checks that the server's certificate is for the host that it connects to. Default true. */
  readonly verifiesHostName?: boolean
  /** Whether a client checks the server's certificate at all. Default true. */
  readonly verifiesCertificate?: boolean
}

export interface TlsListenerOptions extends TlsOptions {
  /** With `requested`, a client may send no certificate, but one that it sends must be valid. Default `none`. */
  readonly clientAuth?: 'none' | 'requested' | 'required'
  /** A connection is closed if its handshake takes longer. Default 10000. */
  readonly handshakeTimeoutMs?: number
}

export interface TlsUse {
  readonly isServer: boolean
  readonly renewal?: TlsRenewal
}

/** The options that are being replaced, and what the new certificate must have in common with theirs. */
export interface TlsRenewal {
  readonly previous: TlsListenerOptions
  readonly keepsSubject: boolean
  readonly keepsHosts: boolean
  /** Whether peers with the previous options must be able to connect, in both directions. */
  readonly isBetweenNodes: boolean
}
