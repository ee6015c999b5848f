/** The HTTP server of the control API. A request passes the guards before its body is read. Every error is `{ message }`. */

import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { isEveryAddress } from '../../broker/config/node-listeners.ts'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Address } from '../../world/network.ts'
import type { ControlledCluster } from './controlled-cluster.ts'
import { checkHost, checkOrigin, checkToken } from './guards.ts'
import { limits } from './limits.ts'
import { openApiOf } from './openapi.ts'
import { Refusal } from './refusal.ts'
import { findRoute, inputOf, type Route } from './route.ts'
import { routes as table } from './routes/table.ts'

export interface ServerOptions {
  readonly listen: Address
  /** The bearer token that every call needs. */
  readonly token?: string | undefined
  readonly page?: Page | undefined
  readonly onBug: (message: string) => void
}

/** A web page at `/`, which may call the API. It is served without the token, so it must not contain data. */
export interface Page {
  readonly html: string
  /** Further routes for the page. They are not in the OpenAPI document. */
  readonly routes: readonly Route[]
}

export interface ControlServer {
  /** For programs on this machine. */
  readonly url: string
  close(): void
}

interface Reply {
  readonly status: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body: string
}

const HEADERS = { 'content-type': 'application/json', 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' }
const PAGE_HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  // A foreign page must not frame this one, where a click kills a broker.
  'content-security-policy':
    "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'",
}

/** Resolves when the server listens. @throws the system's error if it cannot */
export async function serveControl(controlled: ControlledCluster, options: ServerOptions): Promise<ControlServer> {
  const { listen, token, page, onBug } = options
  const call = async () => openApiOf(table, token !== undefined)
  const document: Route = { line: 'GET /openapi.json', id: 'openApi', summary: 'Describes this API.', call }
  const routes = [document, ...table, ...(page?.routes ?? [])]
  const replyTo = async (request: IncomingMessage): Promise<Reply> => {
    const { method = 'GET', url = '/', headers } = request
    const [path = '', search = ''] = url.split(/\?(.*)/s)
    checkHost(headers, token)
    if (page !== undefined && method === 'GET' && path === '/')
      return { status: 200, headers: PAGE_HEADERS, body: page.html }
    checkOrigin(headers, page !== undefined)
    checkToken(headers, token)
    const found = findRoute(routes, method, path)
    return json(200, (await found.call(controlled, inputOf(found, path, search, await bodyOf(request)))) ?? {})
  }
  // Clients do not repeat a POST that meets the closing of an idle connection, so it stays open for long.
  const server = createServer(
    { requestTimeout: limits.callMs, keepAliveTimeout: limits.waitMs },
    async (request, response) => {
      const { status, headers, body } = await replyTo(request).catch((error: unknown) => failure(error, onBug))
      response.writeHead(status, { ...HEADERS, ...headers, 'content-length': Buffer.byteLength(body) }).end(body)
    },
  )
  server.maxConnections = limits.connections
  await once(server.listen(listen.port, listen.host), 'listening')
  const host = isEveryAddress(listen.host) ? '127.0.0.1' : listen.host
  return {
    url: `http://${endpointOf({ host, port: (server.address() as AddressInfo).port })}`,
    close: () => server.close().closeAllConnections(),
  }
}

/** The excess of a large body is read and dropped, because most clients see no response while they send. @throws {Refusal} */
async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = []
  let bytes = 0
  request.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes <= limits.bodyBytes) chunks.push(chunk)
  })
  await once(request, 'end').catch(() => Promise.reject(new Refusal(400, 'the body is incomplete')))
  if (bytes === 0) return {}
  if (!/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? '')) {
    throw new Refusal(415, 'the body must be JSON, with the header Content-Type: application/json')
  }
  if (bytes > limits.bodyBytes)
    throw new Refusal(413, `the body has more than ${limits.bodyBytes} bytes; send fewer records at once`)
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks)))
  } catch (error) {
    throw new Refusal(400, `the body is not JSON in UTF-8: ${messageOf(error)}`)
  }
}

function failure(error: unknown, onBug: ServerOptions['onBug']): Reply {
  if (error instanceof Refusal) return { ...json(error.status, { message: error.message }), headers: error.headers }
  if (error instanceof ClusterError) {
    // The cause is the outcome of a request that a broker has refused, such as a topic with an invalid config.
    const isInvalid = String(Object(error.cause).error).startsWith('INVALID_')
    return json(isInvalid ? 400 : 409, { message: error.message })
  }
  onBug(`bug in the control API: ${error instanceof Error ? error.stack : messageOf(error)}`)
  return json(500, { message: 'this is a bug in samsa; its log has the details' })
}

function json(status: number, value: unknown): Reply {
  return { status, body: `${JSON.stringify(value)}\n` }
}
