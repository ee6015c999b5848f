/**
 * Reads what Linux reports about processes in `/proc`; see proc(5). Nothing here throws. A file is missing if the system has no
 * `/proc`, and if its process has exited or belongs to another user.
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { SocketAddress } from 'node:net'
import { endianness } from 'node:os'
import { unlessFailed } from '../../world/caught.ts'
import type { Address } from '../../world/network.ts'

export interface ProcessStat {
  /** Whether it is running or waiting for a core. */
  readonly isRunnable: boolean
  readonly parent: number
  readonly group: number
  /** The process group that has its terminal. */
  readonly foregroundGroup: number
  /** User and system time, in steps of `TICK_MS`. */
  readonly cpuMs: number
  readonly residentBytes: number
}

export interface TcpSocket {
  /** The local one. */
  readonly port: number
  /** Undefined if it listens. */
  readonly peer: Address | undefined
}

/** The unit of times, which is fixed in Linux's user-space interface. */
export const TICK_MS = 10
const PAGE_BYTES = 4096
const LISTENING = '0A'

/** `path` starts in `/proc`, here and below. */
export const procText = (path: string): string | undefined =>
  unlessFailed(() => readFileSync(`/proc/${path}`, 'latin1'))

export const procLink = (path: string): string | undefined => unlessFailed(() => readlinkSync(`/proc/${path}`))

/** The numbered entries of a folder: processes, threads or file descriptors. */
export function procIds(path = ''): readonly number[] {
  return (unlessFailed(() => readdirSync(`/proc/${path}`)) ?? []).map(Number).filter(Number.isInteger)
}

/** `id` is that of a process, or the folder of a thread. */
export function statOf(id: number | string): ProcessStat | undefined {
  // The name of the program comes before these fields, and may contain any character.
  const fields = procText(`${id}/stat`)?.split(') ').at(-1)?.split(' ')
  if (fields === undefined) return undefined
  return {
    isRunnable: fields[0] === 'R',
    parent: Number(fields[1]),
    group: Number(fields[2]),
    foregroundGroup: Number(fields[5]),
    cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS,
    residentBytes: Number(fields[21]) * PAGE_BYTES,
  }
}

/** The first of the processes that has a TCP socket with this local port, and with this remote port if one is given. */
export function ownerOfPort(
  pids: readonly number[],
  port: number,
  kind: 'listening' | 'any',
  peerPort?: number,
): number | undefined {
  const sockets = [...socketsAt(port, peerPort)]
    .filter((fields) => kind === 'any' || fields[3] === LISTENING)
    .map((fields) => `socket:[${fields[9]}]`)
  if (sockets.length === 0) return undefined
  return pids.find((pid) => openFilesOf(pid).some((file) => sockets.includes(file)))
}

/** The TCP ports on which these processes listen. */
export function listeningPorts(pids: readonly number[]): readonly number[] {
  return [...new Set(socketsOf(pids).flatMap(({ port, peer }) => (peer === undefined ? port : [])))]
}

export function socketsOf(pids: readonly number[]): readonly TcpSocket[] {
  const files = new Set(pids.flatMap(openFilesOf))
  return [...socketsWith('')]
    .filter((fields) => files.has(`socket:[${fields[9]}]`))
    .map(([, local, remote, state]) => ({
      port: addressOf(local!).port,
      peer: state === LISTENING ? undefined : addressOf(remote!),
    }))
}

/** Takes the 4 or 16 bytes of an IP address. One of IPv4 that is mapped to IPv6 gets its own form. */
export function hostOf(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.')
  const groups = bytes.toString('hex').match(/..../g)!
  return new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address.replace(/^::ffff:(?=.*\.)/, '')
}

/** The host has words of 32 bits in the machine's byte order. */
function addressOf(field: string): Address {
  const [host, port] = field.split(':')
  const bytes = Buffer.from(host!, 'hex')
  return { host: hostOf(endianness() === 'LE' ? bytes.swap32() : bytes), port: Number.parseInt(port!, 16) }
}

/** How many bytes have arrived at a TCP socket that its process has not read yet. */
export function unreadBytes(port: number, peerPort: number): number | undefined {
  const [fields] = socketsAt(port, peerPort)
  return fields && Number.parseInt(fields[4]!.split(':')[1]!, 16)
}

function* socketsAt(port: number, peerPort: number | undefined): Generator<readonly string[]> {
  const suffixOf = (each: number) => `:${each.toString(16).toUpperCase().padStart(4, '0')}`
  const local = suffixOf(port)
  for (const fields of socketsWith(local))
    if (fields[1]?.endsWith(local) && (peerPort === undefined || fields[2]?.endsWith(suffixOf(peerPort)))) yield fields
}

/** The fields of each TCP socket whose line has the text. */
function* socketsWith(text: string): Generator<readonly string[]> {
  for (const table of ['net/tcp', 'net/tcp6'])
    yield* (procText(table)?.split('\n') ?? [])
      .filter((line) => line.includes(text))
      .map((line) => line.trim().split(/\s+/))
}

function openFilesOf(pid: number): readonly string[] {
  return procIds(`${pid}/fd`).flatMap((fd) => procLink(`${pid}/fd/${fd}`) ?? [])
}
