/**
 * The registry over HTTP: what is in a request is decoded, bounded and handed on; answers are JSON in the content type that
 * Confluent's clients know.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { DEPTH_MAX } from '../../registry/json.ts'
import { type Answer, refusal } from '../../registry/requests/answers.ts'
import type { RegistryRequest } from '../../registry/requests/dispatch.ts'
import { sayLogLine } from '../log-lines.ts'
import { BODY_BYTES_MAX, bodyOf, CONTENT_TYPE, FORWARDED_HEADER } from './http-messages.ts'

type Handle = (request: RegistryRequest) => Promise<Answer>

/** A server that is not listening yet. */
export function registryServer(handle: Handle): Server {
  return createServer((request, response) => {
    respond(handle, request).then(
      (answer) => send(response, request, answer),
      (error: unknown) => {
        // A client that went away while it was sending wants no answer.
        if (request.destroyed && !request.complete) return
        sayLogLine('error', `${request.method} ${request.url}: ${error instanceof Error ? error.stack : String(error)}`)
        send(response, request, refusal('topicFailed', 'a bug in samsa; its log says more'))
      },
    )
  })
}

async function respond(handle: Handle, request: IncomingMessage): Promise<Answer> {
  const address = decodedAddress(request.url ?? '/')
  if (address === undefined) return refusal('badRequest', `the address ${request.url} has a % that is no code`)
  const text = await bodyOf(request)
  if (text === undefined) {
    return refusal('bodyTooLarge', `the body has more than ${BODY_BYTES_MAX} bytes, and topics take no such records`)
  }
  const body = text.trim() === '' ? undefined : parsed(text)
  if (body instanceof SyntaxError) return refusal('badRequest', `the body is no JSON: ${body.message}`)
  if (isDeeperThan(DEPTH_MAX, body)) return refusal('badRequest', `the body is nested deeper than ${DEPTH_MAX} levels`)
  const forwardedTo = request.headers[FORWARDED_HEADER]
  return handle({
    method: request.method ?? 'GET',
    ...address,
    body,
    ...(typeof forwardedTo === 'string' ? { forwardedTo } : {}),
  })
}

/** Split before it is decoded, because a subject may have slashes. Undefined where it cannot be decoded. */
function decodedAddress(url: string): Pick<RegistryRequest, 'path' | 'query'> | undefined {
  const [path = '', query = ''] = url.split(/\?(.*)/s)
  try {
    const parts = path.replace(/^\/|\/$/g, '').split('/')
    return { path: parts.map(decodeURIComponent), query: new Map(new URLSearchParams(query)) }
  } catch {
    return undefined
  }
}

function isDeeperThan(levels: number, json: unknown): boolean {
  if (typeof json !== 'object' || json === null) return false
  return levels === 0 || Object.values(json).some((each) => isDeeperThan(levels - 1, each))
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    return error
  }
}

function send(response: ServerResponse, request: IncomingMessage, { status, body, isVerbatim }: Answer): void {
  const isWhole = request.complete
  response.writeHead(status, { 'content-type': CONTENT_TYPE, ...(isWhole ? {} : { connection: 'close' }) })
  response.end(isVerbatim === true ? body : `${JSON.stringify(body)}\n`)
}
