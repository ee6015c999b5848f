/** Finds a port for a program that cannot choose its own. */

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'

/** The port is released again, so another program may take it. */
export async function freePort(host: string): Promise<number> {
  const probe = createServer().listen(0, host)
  await once(probe, 'listening')
  const { port } = probe.address() as AddressInfo
  await once(probe.close(), 'close')
  return port
}
