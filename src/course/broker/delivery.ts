/**
 * Writes bytes so that a broker reads them apart from the next ones, however busy the machine is. Linux reports when it has read
 * them. On other systems it gets a pause on the fair clock.
 */

import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { unreadBytes } from '../../real/processes/proc-files.ts'
import type { Patience } from './patience.ts'

const PAUSE_SECONDS = 0.05
/** A broker may leave bytes unread until its frame is whole. */
const READ_SECONDS_MAX = 0.3

export async function deliver(socket: Socket, bytes: Uint8Array, patience: Patience): Promise<void> {
  socket.write(bytes)
  await sleep(1)
  await patience.until(() => socket.destroyed || (!socket.connecting && socket.writableLength === 0))
  const { remotePort = 0, localPort = 0 } = socket
  let unread: number | undefined
  await patience.until(() => {
    unread = socket.destroyed ? 0 : unreadBytes(remotePort, localPort)
    return !unread
  }, READ_SECONDS_MAX)
  if (unread === undefined) await patience.sleep(PAUSE_SECONDS)
}

/** Cuts a frame within its size, after it, within its header, within its body, and before its last byte. */
export function piecesOf(frame: Uint8Array): readonly Uint8Array[] {
  const starts = [0, 2, 4, 7, Math.floor(frame.length * 0.7), frame.length - 1]
  return starts.map((start, index) => frame.subarray(start, starts[index + 1]))
}
