/**
 * The descendants of a command that fetch from the brokers. A supervisor or a shell hides their exits, so they are found by
 * their sockets. Their exit codes are not known. On Windows, none is found.
 */

import { spawnSync } from 'node:child_process'
import { descendantsOf } from '../../../real/processes/descendants.ts'
import { ownerOfPort } from '../../../real/processes/proc-files.ts'
import { hasSignals } from '../../../real/processes/process-tree.ts'

/** How many connections of one incarnation are looked up. */
const PORTS_MAX = 100
const LSOF_MS_MAX = 2000

export class ChildConsumers {
  readonly #root: number | undefined
  readonly #ports = new Set<number>()
  readonly #pids = new Set<number>()

  constructor(root: number | undefined) {
    this.#root = root
  }

  /** Notes a fetch from this port. The first of a connection takes milliseconds. */
  noteFetch(port: number): void {
    if (this.#root === undefined || !hasSignals || this.#ports.has(port) || this.#ports.size >= PORTS_MAX) return
    this.#ports.add(port)
    const family = [this.#root, ...descendantsOf(this.#root).keys()]
    if (family.length === 1) return
    // A helper may have inherited the socket. Parents come before their children.
    const owner = process.platform === 'linux' ? ownerOfPort(family, port, 'any') : ownerByLsof(family, port)
    if (owner !== undefined && owner !== this.#root) this.#pids.add(owner)
  }

  /** Returns the ids of those that have ended since the last call. */
  takeEnded(): readonly number[] {
    const ended = [...this.#pids].filter((pid) => !exists(pid))
    for (const pid of ended) this.#pids.delete(pid)
    return ended
  }
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}

function ownerByLsof(pids: readonly number[], port: number): number | undefined {
  const args = ['-nP', '-t', '-a', '-p', pids.join(','), `-iTCP:${port}`]
  const { stdout } = spawnSync('lsof', args, { encoding: 'utf8', timeout: LSOF_MS_MAX })
  const owners = (stdout ?? '').split('\n').map(Number)
  return pids.find((pid) => owners.includes(pid))
}
