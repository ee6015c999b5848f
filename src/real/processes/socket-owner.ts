/** Finds the process behind a TCP connection of this machine. Not for Windows. */

import { spawnSync } from 'node:child_process'
import { ownerOfPort } from './proc-files.ts'

const LSOF_MS_MAX = 2000

/**
 * The first of the processes that has a socket with this port. A child may have inherited it, so parents should come first.
 * Linux gives one port to connections with different peers, which `peerPort` tells apart.
 */
export function ownerOfSocket(pids: readonly number[], port: number, peerPort?: number): number | undefined {
  if (process.platform === 'linux') return ownerOfPort(pids, port, 'any', peerPort)
  const args = ['-nP', '-t', '-a', '-p', pids.join(','), `-iTCP:${port}`]
  const { stdout } = spawnSync('lsof', args, { encoding: 'utf8', timeout: LSOF_MS_MAX })
  const owners = (stdout ?? '').split('\n').map(Number)
  return pids.find((pid) => owners.includes(pid))
}
