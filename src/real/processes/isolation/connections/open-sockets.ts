/** Lists the TCP sockets of this process's descendants: from `/proc` on Linux, with `netstat` on Windows, and with `lsof` elsewhere. */

import { spawnSync } from 'node:child_process'
import type { Address } from '../../../../world/network.ts'
import { descendantsOf } from '../../descendants.ts'
import { socketsOf, type TcpSocket } from '../../proc-files.ts'
import { isLoopback } from './allowed-addresses.ts'

const LIST_MS_MAX = 30_000
const PROCESSES = 'Get-CimInstance Win32_Process | ForEach-Object { $_.ProcessId, $_.ParentProcessId -join [char]32 }'

/** The other ends of the connections that they have opened, except on loopback. @throws if the system's tool cannot be run */
export function outgoingConnections(): readonly Address[] {
  const sockets = ownSockets()
  const accepting = sockets.flatMap(({ port, peer }) => (peer === undefined ? port : []))
  return sockets.flatMap(({ port, peer }) =>
    peer === undefined || isLoopback(peer.host) || accepting.includes(port) ? [] : peer,
  )
}

export function ownListeningPorts(): readonly number[] {
  return ownSockets().flatMap(({ port, peer }) => (peer === undefined ? port : []))
}

/** Takes the output of `lsof -F n`, whose lines are such as `n*:8080` and `n[::1]:50000->[::1]:5432`. */
export function socketsInLsof(text: string): readonly TcpSocket[] {
  return [...text.matchAll(/^n\S*?:(\d+)(?:->(\S+))?$/gm)].map(([, port, peer]) => socketOf(port!, peer))
}

/** Takes the output of `netstat -ano`. Its states are translated, so a listener is known by the port 0 of its peer. */
export function socketsInNetstat(text: string): readonly (TcpSocket & { readonly pid: number })[] {
  const rows = [...text.matchAll(/^ *TCP +\S+:(\d+) +(\S+) .* (\d+)\r?$/gm)]
  return rows.map(([, port, peer, pid]) => ({ pid: Number(pid), ...socketOf(port!, peer) }))
}

function socketOf(port: string, peer = ''): TcpSocket {
  const [, host, peerPort] = /^\[?(?:::ffff:)?(.*?)(?:%\w+)?\]?:([1-9]\d*)$/.exec(peer) ?? []
  return { port: Number(port), peer: host === undefined ? undefined : { host, port: Number(peerPort) } }
}

function ownSockets(): readonly TcpSocket[] {
  if (process.platform === 'win32') return socketsOnWindows()
  const pids = [...descendantsOf(process.pid).keys()]
  if (process.platform === 'linux') return socketsOf(pids)
  return pids.length === 0
    ? []
    : socketsInLsof(outputOf('lsof', ['-nP', '-a', '-p', pids.join(','), '-iTCP', '-F', 'n']))
}

/** The parent of each process that has had a socket. PowerShell takes a second, so it is asked only about new ones. */
const parents = new Map<number, number>()

function socketsOnWindows(): readonly TcpSocket[] {
  const sockets = socketsInNetstat(outputOf('netstat', ['-ano']))
  const unknown = sockets.filter(({ pid, peer }) => !parents.has(pid) && peer !== undefined && !isLoopback(peer.host))
  if (unknown.length > 0) {
    for (const { pid } of unknown) parents.set(pid, 0)
    for (const [, pid, parent] of outputOf('powershell', ['-NoProfile', '-Command', PROCESSES]).matchAll(
      /(\d+) (\d+)/g,
    ))
      parents.set(Number(pid), Number(parent))
  }
  const family = new Set([process.pid])
  for (const member of family) for (const [pid, parent] of parents) if (parent === member) family.add(pid)
  return sockets.filter(({ pid }) => pid !== process.pid && family.has(pid))
}

/** `lsof` exits with 1 if it finds nothing. */
function outputOf(program: string, args: readonly string[]): string {
  const { stdout, error } = spawnSync(program, args, { encoding: 'latin1', timeout: LIST_MS_MAX, maxBuffer: 2 ** 26 })
  if (error !== undefined) throw error
  return stdout
}
