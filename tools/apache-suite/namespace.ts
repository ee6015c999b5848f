/** A network namespace of Linux that has only loopback. Apache's tests dial invented hosts and fixed ports, so they run in no other. */

import { spawnSync } from 'node:child_process'
import { networkInterfaces } from 'node:os'

export const NO_NAMESPACE = 'no network namespace can be made here'

/** The command that runs the given one in a new namespace, under the same process id. */
export function inNamespace(command: readonly string[]): [program: string, args: string[]] {
  const user = process.getuid?.() === 0 ? [] : ['--map-root-user']
  return ['unshare', [...user, '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...command]]
}

/** Returns undefined if this machine allows one. */
export function whyNoNamespace(): string | undefined {
  const { status, error, stderr } = spawnSync(...inNamespace(['true']), { encoding: 'utf8' })
  return status === 0 ? undefined : `${NO_NAMESPACE}: ${error?.message ?? stderr.trim()}`
}

/** @throws if this process has another network interface than loopback. */
export function requireOnlyLoopback(interfaces: readonly string[] = Object.keys(networkInterfaces())): void {
  const others = interfaces.filter((name) => name !== 'lo')
  if (others.length > 0)
    throw new Error(`Apache's tests run only with loopback, but there is also ${others.join(', ')}`)
}
