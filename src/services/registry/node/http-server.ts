/** The registry's HTTP server. It decodes and limits requests, and sends JSON with the content type that Confluent's clients expect. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { type Answer, Refusal, refusal } from '../requests/answers.ts'
import type { RegistryRequest } from '../requests/dispatch.ts'
import { BODY_BYTES_MAX, bytesOf, CONTENT_TYPE, FORWARDED_HEADER } from './http-messages.ts'
import { type HttpSecurity, isAuthenticated } from './http-security.ts'
import { parseBody } from './json-body.ts'

type Handle = (request: RegistryRequest) => Promise<Answer>
type OnBug = (message: string) => void

/** The bodies of all requests in progress. Small bodies are always accepted. */
const HELD_BYTES_MAX = 64 * 1024 * 1024
const SMALL_BODY_BYTES = 65_536
const HANDSHAKE_MS = 10_000

/** A server that is not listening yet. `onBug` receives unexpected errors. */
export function registryServer(handle: Handle, onBug: OnBug, { tls, passwords }: HttpSecurity = {}): Server {
  let heldBytes = 0
  const serve = (request: IncomingMessage, response: ServerResponse): void => {
    // The body of an unauthenticated request is not read.
    if (passwords !== undefined && !isAuthenticated(passwords, request.headers.authorization)) {
      response.setHeader('www-authenticate', 'Basic realm="schema-registry", charset="UTF-8"')
      return send(response, request, refusal('unauthorized', 'a valid user name and password are required'))
    }
    let ownBytes = 0
    const admits = (bytes: number): boolean => {
      heldBytes += bytes - ownBytes
      ownBytes = bytes
      return bytes <= SMALL_BODY_BYTES || (bytes <= BODY_BYTES_MAX && heldBytes <= HELD_BYTES_MAX)
    }
    bytesOf(request, admits)
      .then((bytes) => (bytes === undefined ? notAdmitted(ownBytes) : handle(decoded(request, bytes))))
      .finally(() => admits(0))
      .then(
        (answer) => send(response, request, answer),
        (error: unknown) => fail(response, request, error, onBug),
      )
  }
  return tls === undefined ? createServer(serve) : createHttpsServer({ ...tls, handshakeTimeout: HANDSHAKE_MS }, serve)
}

function notAdmitted(bytes: number): Answer {
  if (bytes <= BODY_BYTES_MAX) return refusal('timedOut', 'too many large requests are in progress; try again later')
  return refusal('bodyTooLarge', `the body has more than ${BODY_BYTES_MAX} bytes; split the schema with references`)
}

/** @throws {Refusal} */
function decoded({ method = 'GET', url = '/', headers }: IncomingMessage, bytes: Buffer): RegistryRequest {
  const forwardedTo = headers[FORWARDED_HEADER]
  return {
    method,
    ...decodedUrl(url),
    body: parseBody(bytes, headers['content-type']),
    ...(typeof forwardedTo === 'string' ? { forwardedTo } : {}),
    ...(headers.authorization === undefined ? {} : { authorization: headers.authorization }),
  }
}

/** The path is split before it is decoded, because a subject may contain slashes. @throws {Refusal} */
export function decodedUrl(url: string): Pick<RegistryRequest, 'path' | 'query'> {
  // Node reads unescaped bytes as Latin-1, but clients mean UTF-8.
  const escaped = url.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`)
  const [path = '', query = ''] = escaped.split(/\?(.*)/s)
  try {
    const parts = path.replace(/^\/|\/$/g, '').split('/')
    return { path: parts.map(decodeURIComponent), query: new URLSearchParams(query) }
  } catch {
    throw new Refusal('badRequest', `the path ${path} is not percent-encoded UTF-8`)
  }
}

function fail(response: ServerResponse, request: IncomingMessage, error: unknown, onBug: OnBug): void {
  if (error instanceof Refusal) return send(response, request, error.answer)
  // The client went away while it was sending.
  if (request.destroyed && !request.complete) return
  onBug(`${request.method} ${request.url}: ${error instanceof Error ? error.stack : String(error)}`)
  send(response, request, refusal('topicFailed', 'this is a bug in samsa; the log of the registry has the details'))
}

/** Node leaves out the body of a response to HEAD. */
function send(response: ServerResponse, request: IncomingMessage, { status, body, isVerbatim, allow }: Answer): void {
  response.writeHead(status, {
    'content-type': CONTENT_TYPE,
    ...(allow === undefined ? {} : { allow }),
    ...(request.complete ? {} : { connection: 'close' }),
  })
  response.end(isVerbatim === true ? body : `${JSON.stringify(body)}\n`)
}
