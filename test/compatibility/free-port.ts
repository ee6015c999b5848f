/**
 * A port that nobody listens at, at this moment. It lies below those that the system gives to connections, which could take it
 * before a slow program listens. Apache Kafka's controller takes the port 1 000 above, so that one is free too.
 */

import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'

const [FIRST, END] = [20_000, 30_000]
const CONTROLLER_ABOVE = 1000
const TRIES_MAX = 100

export async function freePort(): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const port = randomInt(FIRST, END)
    if ((await isFree(port)) && (await isFree(port + CONTROLLER_ABOVE))) return port
  }
  throw new Error(`none of ${TRIES_MAX} ports from ${FIRST} to ${END} is free`)
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
