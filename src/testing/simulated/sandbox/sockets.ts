/**
 * `net.Socket` over the simulated network. Every way to open a TCP connection in Node ends in `Socket.prototype.connect`,
 * so the socket stays Node's own stream, and only its ends are replaced.
 */

import net from 'node:net'
import { TLSSocket } from 'node:tls'
import type { Address, Connection, ConnectionOwner, NetworkError, NetworkErrorCode } from '../../../world/network.ts'
import { addressOf, brokerAt } from './names.ts'
import { replace } from './replace.ts'
import { entranceOf, later, type Sandbox } from './sandbox.ts'
import { Timeout } from './timers.ts'

const RECEIVE_BYTES = 65_536

const systemCodes: Partial<Record<NetworkErrorCode, string>> = {
  REFUSED: 'ECONNREFUSED',
  TIMED_OUT: 'ETIMEDOUT',
  UNREACHABLE: 'EHOSTUNREACH',
}

/** Bytes are copied out of it within the event that fills it. */
const receiveBuffer = Buffer.alloc(RECEIVE_BYTES)
const idleTimers = new WeakMap<net.Socket, Timeout>()

export function installSockets(): void {
  replace(net.Socket.prototype, 'connect', ({ sandbox, self: socket }, ...args: unknown[]) => {
    // `net.connect` passes its arguments as one list.
    const [target, second, third] = Array.isArray(args[0]) ? args[0] : args
    const options = typeof target === 'object' ? target : { port: target, host: second }
    const address = { host: typeof options.host === 'string' ? options.host : 'localhost', port: Number(options.port) }
    const what = Number.isNaN(address.port) ? String(options.path ?? target) : `${address.host}:${address.port}`
    if (socket instanceof TLSSocket) sandbox.refuse(`TLS (to ${what})`, 'turn it off in the simulation')
    const onConnect = [second, third].find((each) => typeof each === 'function')
    if (onConnect !== undefined) socket.once('connect', onConnect)
    new SocketEnds(sandbox, socket, { ...address, host: brokerAt(sandbox, address.host, `a connection to ${what}`) })
    return socket
  })
  replace(net.Socket.prototype, 'setTimeout', ({ sandbox, self: socket }, ms: number, onTimeout?: () => void) => {
    idleTimers.get(socket)?.close()
    if (socket.destroyed) return socket
    if (ms > 0) idleTimers.set(socket, new Timeout(sandbox, Math.ceil(ms * 1000), () => socket.emit('timeout')).unref())
    if (onTimeout !== undefined) socket[ms > 0 ? 'once' : 'off']('timeout', onTimeout)
    return Object.assign(socket, { timeout: ms })
  })
  installServers()
}

/** A service often listens for health checks. Its server keeps the process alive, but nobody connects to it. */
function installServers(): void {
  replace(net.Server.prototype, 'listen', ({ sandbox, self: server }, ...args: unknown[]) => {
    const [target] = args
    const port =
      Number(typeof target === 'object' && target !== null && 'port' in target ? target.port : target) || 8080
    // An HTTP server would check its connections on a real timer, which keeps the whole incarnation in memory.
    const tracking = server.listeners('listening').find(({ name }) => name === 'setupConnectionsTracking')
    if (tracking !== undefined) server.off('listening', tracking as () => void)
    const done = args.at(-1)
    if (typeof done === 'function') server.once('listening', () => done())
    const hold = (isHeld: boolean) => () => {
      sandbox.hold(server, isHeld && server.listening)
      return server
    }
    const setListening = (value: boolean) => Object.defineProperty(server, 'listening', { value, configurable: true })
    const close = (onClosed?: () => void): net.Server => {
      if (onClosed !== undefined) server.once('close', onClosed)
      later(sandbox, 1, () => server.emit('close'))
      return setListening(false).unref()
    }
    const address = () => ({ address: '0.0.0.0', family: 'IPv4', port })
    later(sandbox, 1, () => server.emit('listening'))
    return Object.assign(setListening(true), { ref: hold(true), unref: hold(false), close, address }).ref()
  })
}

/** Connects one socket to one simulated connection. */
class SocketEnds implements ConnectionOwner {
  readonly #sandbox: Sandbox
  readonly #entrance: Sandbox['enter']
  readonly #socket: net.Socket
  readonly #address: Address
  readonly #connection: Connection
  #onWritable: (() => void) | undefined
  #isPaused = false
  #isDestroyed = false

  constructor(sandbox: Sandbox, socket: net.Socket, address: Address) {
    this.#sandbox = sandbox
    this.#entrance = entranceOf(sandbox)
    this.#socket = socket
    this.#address = address
    // A socket may connect again after it was closed.
    if (socket.destroyed) (socket as net.Socket & { _undestroy(): void })._undestroy()
    this.#connection = sandbox.network.connect(address, this)
    sandbox.hold(this, true)
    Object.assign(socket, this.#overrides(), { connecting: true })
    Object.defineProperties(socket, {
      pending: { get: () => socket.connecting, configurable: true },
      remoteAddress: { value: addressOf(sandbox, address.host), configurable: true },
      remotePort: { value: address.port, configurable: true },
      remoteFamily: { value: 'IPv4', configurable: true },
    })
  }

  connected(): void {
    this.#enter(() => {
      Object.assign(this.#socket, { connecting: false })
      this.#socket.emit('connect')
      this.#socket.emit('ready')
    })
  }

  receiveBuffer(): Uint8Array {
    return receiveBuffer
  }

  received(count: number): void {
    // The kernel resets a closed socket that receives more.
    if (this.#isDestroyed) this.#connection.reset()
    this.#enter(() => {
      this.#isPaused = !this.#socket.push(Buffer.from(receiveBuffer.subarray(0, count)))
      if (this.#isPaused) this.#connection.pause()
    })
  }

  writable(): void {
    const onWritable = this.#onWritable
    this.#onWritable = undefined
    if (onWritable !== undefined) this.#enter(onWritable)
  }

  ended(): void {
    this.#sandbox.hold(this, false)
    this.#enter(() => {
      this.#socket.push(null)
      this.#socket.read(0)
    })
  }

  closed(error: NetworkError | undefined): void {
    this.#sandbox.hold(this, false)
    if (error === undefined) return
    const { host: address, port } = this.#address
    const code = systemCodes[error.code] ?? 'ECONNRESET'
    const syscall = this.#socket.connecting ? 'connect' : 'read'
    const message = syscall === 'read' ? `read ${code}` : `connect ${code} ${address}:${port}`
    this.#enter(() => this.#socket.destroy(Object.assign(new Error(message), { code, syscall, address, port })))
  }

  #enter(callback: () => void): void {
    if (this.#isDestroyed) return
    idleTimers.get(this.#socket)?.refresh()
    this.#entrance(callback)
  }

  /** The methods through which a stream reaches its device. */
  #overrides(): object {
    const socket = this.#socket
    const hold = (isHeld: boolean) => () => {
      this.#sandbox.hold(this, isHeld && !this.#isDestroyed)
      return socket
    }
    type Written = { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding }
    const write = (written: readonly Written[], done: () => void): void => {
      idleTimers.get(socket)?.refresh()
      const parts = written.map(({ chunk, encoding }) =>
        Uint8Array.from(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk),
      )
      if (this.#connection.send(parts)) done()
      else this.#onWritable = done
    }
    return {
      ref: hold(true),
      unref: hold(false),
      resetAndDestroy: () => {
        this.#connection.reset()
        return socket.destroy()
      },
      _write: (chunk: Written['chunk'], encoding: BufferEncoding, done: () => void) =>
        write([{ chunk, encoding }], done),
      _writev: write,
      _read: () => {
        if (this.#isPaused) this.#connection.resume()
        this.#isPaused = false
      },
      _final: (done: () => void) => {
        this.#connection.end()
        done()
      },
      _destroy: (error: Error | null, done: (error: Error | null) => void) => this.#destroy(error, done),
    }
  }

  #destroy(error: Error | null, done: (error: Error | null) => void): void {
    const socket = this.#socket
    this.#isDestroyed = true
    this.#sandbox.hold(this, false)
    idleTimers.get(socket)?.close()
    // What was written before is still delivered, unless the connection was never established.
    if (socket.connecting || this.#isPaused) this.#connection.reset()
    else this.#connection.end()
    Object.assign(socket, { connecting: false })
    done(error)
    later(this.#sandbox, 1, () => socket.emit('close', error !== null))
  }
}
