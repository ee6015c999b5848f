/**
 * Who may call the control API. Loopback alone is no protection, because any web page can make a browser send requests there,
 * and can point its own host name at 127.0.0.1 to read the responses (DNS rebinding).
 */

import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { Refusal } from './refusal.ts'

/** Whether a host is this machine whatever DNS says. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(host)
}

/** With a token any name is allowed, because containers reach the server by names that it cannot know. @throws {Refusal} */
export function checkHost({ host = '' }: IncomingHttpHeaders, token: string | undefined): void {
  if (token !== undefined || isLoopback(host.replace(/:\d+$/, ''))) return
  throw new Refusal(403, 'the Host header must be localhost, 127.0.0.1 or [::1]; other names need SAMSA_CONTROL_TOKEN')
}

/** Refuses web pages, except for the server's own if it has one. @throws {Refusal} */
export function checkOrigin(headers: IncomingHttpHeaders, hasPage: boolean): void {
  // Browsers send no Origin for images and scripts. `none` is an address that the user has typed.
  const { origin, host, 'sec-fetch-site': site = 'none' } = headers
  const isOwn = origin === undefined || (hasPage && origin === `http://${host}`)
  if (isOwn && (site === 'none' || site === 'same-origin')) return
  throw new Refusal(403, 'requests from web pages are refused; call this API from a program, without an Origin header')
}

/** @throws {Refusal} */
export function checkToken({ authorization = '' }: IncomingHttpHeaders, token: string | undefined): void {
  if (token === undefined) return
  const digest = (text: string) => createHash('sha256').update(text).digest()
  if (timingSafeEqual(digest(/^bearer +(\S+)$/i.exec(authorization)?.[1] ?? ''), digest(token))) return
  const message = 'send the value of SAMSA_CONTROL_TOKEN in the header Authorization: Bearer TOKEN'
  throw new Refusal(401, message, { 'www-authenticate': 'Bearer' })
}
