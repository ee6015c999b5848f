/**
 * The TLS handshake of each side, on a connected TCP socket. A handshake verifies the peer, and reports its outcome once.
 * After a failure the socket is destroyed. Deadlines are left to the caller.
 *
 * Node reports the end of a handshake from inside OpenSSL. If the TCP socket is destroyed there and then the TLS socket, Node
 * frees OpenSSL's state while it is in use, and the process crashes. So only the TLS socket is destroyed in that event, and
 * success is reported in a later one.
 */

import { isIP, type Socket } from 'node:net'
import { type ConnectionOptions, connect, type SecureContext, TLSSocket, type TLSSocketOptions } from 'node:tls'
import { NetworkError } from '../../world/network.ts'
import type { TlsListenerOptions, TlsOptions } from '../../world/tls.ts'
import { nativeSetImmediate } from '../native-timers.ts'
import { unsentBytesMax } from '../reading.ts'
import { Alert, encryptedAlert, plainAlert } from './alerts.ts'
import { DerError } from './der.ts'
import { failed, type PeerRole, type Refusal, refusalOf, tlsError, type VerifyError } from './failures.ts'
import { subjectName } from './subject-name.ts'

export interface HandshakeOutcome {
  /** `peerName` is the subject of a client's certificate. */
  established(socket: TLSSocket, peerName: string | undefined): void
  /** Not called if the TCP socket was closed or destroyed. */
  failed(error: NetworkError): void
}

export type Handshake = (tcp: Socket, outcome: HandshakeOutcome) => void

/** The type of the first record of every TLS connection. */
const HANDSHAKE_RECORD = 22

/** The server's side. It allocates nothing for TLS until the client has sent a byte that looks like TLS. */
export function serverHandshake(secureContext: SecureContext, options: TlsListenerOptions): Handshake {
  const { clientAuth = 'none' } = options
  const asks = { requestCert: clientAuth !== 'none', rejectUnauthorized: clientAuth === 'required' }
  const settings = { secureContext, isServer: true, highWaterMark: unsentBytesMax, ...asks } as TLSSocketOptions
  return (tcp, outcome) => {
    tcp.once('end', () => tcp.destroy())
    tcp.once('data', (first: Buffer) => {
      tcp.pause()
      if (first[0] !== HANDSHAKE_RECORD) {
        outcome.failed(failed('the client does not speak TLS; it needs security.protocol=SSL or SASL_SSL'))
        tcp.write(plainAlert(Alert.unexpectedMessage))
        return void tcp.destroy()
      }
      tcp.unshift(first)
      const socket = new TLSSocket(tcp, settings)
      const attempt = new Attempt(tcp, socket, 'client', outcome)
      if (asks.requestCert) attempt.keepSecret('SERVER_TRAFFIC_SECRET_0')
      socket.once('secure', () => verifyClient(socket, attempt, clientAuth))
    })
    tcp.resume()
  }
}

function verifyClient(socket: TLSSocket, attempt: Attempt, clientAuth: TlsListenerOptions['clientAuth']): void {
  // Renegotiation would cost the broker a handshake per record, and could change the certificate.
  socket.disableRenegotiation()
  const certificate = socket.getPeerX509Certificate()
  if (certificate === undefined && clientAuth !== 'required') return attempt.succeed(undefined)
  const problem = verifyErrorOf(socket)
  if (certificate === undefined || problem) {
    return attempt.refuse(refusalOf(problem ?? { message: 'it is missing' }, 'client', certificate))
  }
  let name: string
  try {
    name = subjectName(certificate.raw)
  } catch (error) {
    if (!(error instanceof DerError)) throw error
    return attempt.refuse(refusalOf({ message: 'its subject is not in DER form' }, 'client', certificate))
  }
  attempt.succeed(name)
}

/** The client's side, toward `host`. */
export function clientHandshake(secureContext: SecureContext, options: TlsOptions, host: string): Handshake {
  const { verifiesCertificate = true, verifiesHostName = true } = options
  const settings = {
    secureContext,
    host,
    highWaterMark: unsentBytesMax,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ...(verifiesHostName ? {} : { checkServerIdentity: () => undefined }),
    // The result is checked below, where the refusal can be explained to both sides.
    rejectUnauthorized: false,
  } as ConnectionOptions
  return (tcp, outcome) => {
    const socket = connect({ ...settings, socket: tcp })
    const attempt = new Attempt(tcp, socket, 'server', outcome)
    attempt.keepSecret('CLIENT_HANDSHAKE_TRAFFIC_SECRET')
    socket.once('secureConnect', () => {
      if (socket.authorized || !verifiesCertificate) return attempt.succeed(undefined)
      // Node checks the host name itself.
      const code = String(socket.authorizationError)
      attempt.refuse(
        refusalOf(verifyErrorOf(socket) ?? { code, message: code }, 'server', socket.getPeerX509Certificate()),
      )
    })
  }
}

function verifyErrorOf(socket: TLSSocket): VerifyError | null {
  return (socket as unknown as { ssl: { verifyError(): VerifyError | null } }).ssl.verifyError()
}

/** A handshake in progress. */
class Attempt {
  readonly #tcp: Socket
  readonly #socket: TLSSocket
  readonly #peer: PeerRole
  #outcome: HandshakeOutcome | undefined
  /** The secret under which the peer expects this side's next record, at the time of the verification. */
  #secret: Buffer | undefined

  constructor(tcp: Socket, socket: TLSSocket, peer: PeerRole, outcome: HandshakeOutcome) {
    this.#tcp = tcp
    this.#socket = socket
    this.#peer = peer
    this.#outcome = outcome
    socket.on('error', (error) => this.#fail(this.#explained(error)))
    // On a client's socket, Node reports an early end as an error.
    if (peer === 'client') socket.once('end', () => this.#fail(undefined))
  }

  keepSecret(label: string): void {
    this.#socket.on('keylog', (line) => {
      const [name, , secret] = line.toString('latin1').trim().split(' ')
      if (name === label) this.#secret = Buffer.from(secret!, 'hex')
    })
  }

  succeed(peerName: string | undefined): void {
    this.#socket.removeAllListeners('keylog')
    this.#secret = undefined
    this.#socket.once('end', () => this.#fail(undefined))
    nativeSetImmediate(() => this.#socket.destroyed || this.#take()?.established(this.#socket, peerName))
  }

  /** OpenSSL's own last flight has not been written yet, and is dropped. The alert takes its place. */
  refuse({ error, alert }: Refusal): void {
    this.#take()?.failed(error)
    const suite = this.#socket.getCipher().standardName
    // In TLS 1.2 the server finishes last. So a client is still in plaintext, and a server is not.
    const plain = this.#peer === 'client' ? plainAlert(alert) : undefined
    const record = this.#secret === undefined ? plain : encryptedAlert(alert, suite, this.#secret)
    // The system takes these few bytes at once.
    if (record !== undefined && this.#tcp.writable) this.#tcp.write(record)
    this.#socket.destroy()
  }

  #fail(error: NetworkError | undefined): void {
    const outcome = this.#take()
    if (outcome === undefined) return
    if (error !== undefined) outcome.failed(error)
    this.#socket.destroy()
  }

  #explained(cause: Error): NetworkError {
    const error = tlsError(cause, this.#peer, false)
    if (error.code !== 'RESET' || this.#peer === 'client') return error
    // Not a final failure: a broker that is starting, stopping or full does the same.
    const advice = 'if its listener is not SSL or SASL_SSL, correct security.protocol'
    return new NetworkError('RESET', `the server closed the connection during the TLS handshake; ${advice}`, { cause })
  }

  #take(): HandshakeOutcome | undefined {
    const outcome = this.#outcome
    this.#outcome = undefined
    return outcome
  }
}
