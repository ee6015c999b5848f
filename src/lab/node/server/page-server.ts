/** Serves one page over HTTP, and nothing else. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { gzipSync } from 'node:zlib'

/** The page is self-contained, so the policy forbids all requests. */
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'"

/** Creates the server. The caller makes it listen. */
export function pageServer(html: string): Server {
  const plain = Buffer.from(html)
  const packed = gzipSync(plain)
  return createServer((request, response) => {
    if (!['GET', 'HEAD'].includes(request.method ?? '')) {
      return respond(request, response, 405, Buffer.from('This page can only be read.\n'), { allow: 'GET, HEAD' })
    }
    if (request.url?.replace(/\?.*$/, '') !== '/') {
      return respond(request, response, 404, Buffer.from('Not found. The page is at /\n'))
    }
    const isPacked = /\bgzip\b/.test(String(request.headers['accept-encoding']))
    respond(request, response, 200, isPacked ? packed : plain, {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': POLICY,
      vary: 'accept-encoding',
      ...(isPacked ? { 'content-encoding': 'gzip' } : {}),
    })
  })
}

function respond(
  { method }: IncomingMessage,
  response: ServerResponse,
  status: number,
  body: Buffer,
  headers: Readonly<Record<string, string>> = {},
): void {
  response.writeHead(status, {
    'content-type': 'text/plain; charset=utf-8',
    'content-length': body.length,
    'cache-control': 'no-cache',
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    ...headers,
  })
  response.end(method === 'HEAD' ? undefined : body)
}
