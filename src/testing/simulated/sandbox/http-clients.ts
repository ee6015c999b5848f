/**
 * `fetch`, and the clients of `node:http` and `node:https`. All of them reach the handlers of the simulation.
 *
 * A request of `node:http` stays Node's own, but gets a socket that leads to a handler. No socket is used twice, because the
 * global agents outlive a run.
 */

import http from 'node:http'
import net from 'node:net'
import { replace } from './replace.ts'
import { type HttpCall, later, type Sandbox } from './sandbox.ts'

const LINE_END = '\r\n'
/** They describe a connection, which a handler does not have. */
const hopByHopHeaders = ['connection', 'keep-alive', 'transfer-encoding']

export function installHttpClients(): void {
  replace(globalThis, 'fetch', async ({ sandbox }, ...args: ConstructorParameters<typeof Request>) => {
    const request = new Request(...args)
    return await sandbox.openCall(new URL(request.url), 'fetch')(request)
  })
  // Node loads the classes of `fetch` on first use, which must not be charged to one process.
  void Request
  // The agent of `node:https` inherits this method.
  replace(http.Agent.prototype, 'addRequest', ({ sandbox }, request: http.ClientRequest, to: http.RequestOptions) => {
    if (to.socketPath) sandbox.refuse(`a connection to ${to.socketPath}`, 'replace it by `effect`')
    const origin = `${request.protocol}//${net.isIPv6(request.host) ? `[${request.host}]` : request.host}:${to.port}`
    // The path of a request to a proxy is the whole URL.
    const url = new URL(request.path.startsWith('/') ? origin + request.path : request.path, origin)
    const socket = new CallSocket(sandbox)
    const call = sandbox.openCall(url, 'an HTTP request')
    request.once('finish', () => void socket.exchange(url, call))
    if (to.timeout !== undefined) socket.setTimeout(to.timeout)
    request.onSocket(socket)
  })
}

/** Collects the bytes of one request, and delivers those of its response. */
class CallSocket extends net.Socket {
  readonly #sandbox: Sandbox
  readonly #written: Buffer[] = []

  constructor(sandbox: Sandbox) {
    super()
    this.#sandbox = sandbox
  }

  /** Node reports a lost call as it does any connection that ends without a response: `socket hang up`. */
  async exchange(url: URL, call: HttpCall): Promise<void> {
    if (this.destroyed) return
    const request = decodeRequest(url, Buffer.concat(this.#written))
    const bytes = await call(request)
      .then(encodeResponse)
      .catch(() => undefined)
    later(this.#sandbox, 0, () => {
      if (this.destroyed) return
      if (bytes !== undefined) this.push(bytes)
      this.push(null)
    })
  }

  override _write(chunk: string | Uint8Array, encoding: BufferEncoding, done: () => void): void {
    this._writev([{ chunk, encoding }], done)
  }

  override _writev(parts: { chunk: string | Uint8Array; encoding: BufferEncoding }[], done: () => void): void {
    for (const { chunk, encoding } of parts) {
      this.#written.push(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk))
    }
    done()
  }

  override _read(): void {
    // The response is pushed as a whole.
  }

  override _final(done: () => void): void {
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.setTimeout(0)
    done(error)
    later(this.#sandbox, 1, () => this.emit('close', error !== null))
  }
}

/** `bytes` is a whole request as Node has written it. */
function decodeRequest(url: URL, bytes: Buffer): Request {
  const headEnd = bytes.indexOf(LINE_END + LINE_END)
  const [first = '', ...lines] = bytes.toString('latin1', 0, headEnd).split(LINE_END)
  const method = first.slice(0, first.indexOf(' '))
  const headers = new Headers()
  for (const line of lines) headers.append(line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1))
  const rest = bytes.subarray(headEnd + 2 * LINE_END.length)
  const body = headers.get('transfer-encoding')?.includes('chunked') ? joinChunks(rest) : rest
  for (const name of hopByHopHeaders) headers.delete(name)
  const hasBody = body.length > 0 && method !== 'GET' && method !== 'HEAD'
  return new Request(url, { method, headers, body: hasBody ? Uint8Array.from(body) : null })
}

/** Each chunk is its size in hexadecimal on one line, and its bytes on the next. The last has the size 0. */
function joinChunks(bytes: Buffer): Buffer {
  const chunks: Buffer[] = []
  for (let at = 0; ; ) {
    const start = bytes.indexOf(LINE_END, at) + LINE_END.length
    const size = Number.parseInt(bytes.toString('latin1', at, start), 16)
    if (!(size > 0)) return Buffer.concat(chunks)
    chunks.push(bytes.subarray(start, start + size))
    at = start + size + LINE_END.length
  }
}

async function encodeResponse(response: Response): Promise<Buffer> {
  const body = Buffer.from(await response.arrayBuffer())
  const headers = [...response.headers].filter(([name]) => name !== 'content-length' && !hopByHopHeaders.includes(name))
  const head = [
    `HTTP/1.1 ${response.status} ${response.statusText || (http.STATUS_CODES[response.status] ?? '')}`,
    ...headers.map(([name, value]) => `${name}: ${value}`),
    `content-length: ${body.length}`,
    'connection: close',
  ]
  return Buffer.concat([Buffer.from(head.join(LINE_END) + LINE_END + LINE_END, 'latin1'), body])
}
