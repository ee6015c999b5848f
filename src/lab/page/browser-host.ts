/**
 * Hosts a simulated run in a browser page. It yields by posting a message to itself, because all microtasks have run by
 * the time that task starts. It also yields to the page regularly, so that the page stays responsive while the brokers
 * run.
 */

import type { Host } from '../../sim/loop/host.ts'

/** How long the simulation may block the page at a time, in ms. */
const TURN_MS = 8

export function browserHost(): Host {
  const { port1, port2 } = new MessageChannel()
  const waiting: (() => void)[] = []
  let turnEndsMs = performance.now() + TURN_MS
  port1.onmessage = () => waiting.shift()?.()
  return {
    drain: (resume) => {
      waiting.push(resume)
      port2.postMessage(0)
      return false
    },
    breathe: (resume) => {
      setTimeout(() => {
        turnEndsMs = performance.now() + TURN_MS
        resume()
      })
    },
    shouldBreathe: () => performance.now() >= turnEndsMs,
  }
}
