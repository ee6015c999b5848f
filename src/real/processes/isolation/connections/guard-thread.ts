/** The thread of `guard.ts`. It decides on each `connect`, or looks at the open connections. Its first message says that it is ready. */

import { spawn } from 'node:child_process'
import { closeSync } from 'node:fs'
import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parentPort, workerData } from 'node:worker_threads'
import { messageOf } from '../../../../world/message-of.ts'
import { AllowedAddresses, isLoopback } from './allowed-addresses.ts'
import { type ConnectCall, FilterListener, targetOf } from './connect-filter.ts'
import type { GuardEvent, GuardOrder } from './guard.ts'
import { outgoingConnections, ownListeningPorts } from './open-sockets.ts'

/** How long the thread waits for a call, and is deaf to messages. */
const WAIT_MS = 50
const LOOK_EVERY_MS = 100
const HEIR = fileURLToPath(new URL('heir-process.js', import.meta.url))

const allowed = new AllowedAddresses(workerData)
const tell = (event: GuardEvent): void => parentPort!.postMessage(event)
let isClosed = false
let isWatching = false

parentPort!.on('message', (order: GuardOrder) => {
  if (order.kind === 'serve') void serve(order.listener)
  else if (order.kind === 'watch') void watch()
  else {
    isClosed = true
    parentPort!.close()
  }
})
parentPort!.postMessage('ready')

async function serve(fd: number): Promise<void> {
  const listener = await FilterListener.open(fd)
  const undecided = new Set<Promise<unknown>>()
  while (!isClosed || undecided.size > 0) {
    const call = listener.receive(undecided.size > 0 ? 1 : WAIT_MS)
    if (typeof call === 'object') {
      // A lookup of a name must not hold up other calls.
      const decision: Promise<unknown> = mayConnect(call)
        .then((may) => listener.respond(call, may))
        .finally(() => undecided.delete(decision))
      undecided.add(decision)
    }
    await setImmediate()
  }
  spawn(process.execPath, [HEIR], {
    cwd: '/',
    env: {},
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', fd],
  }).unref()
  closeSync(fd)
}

async function mayConnect(call: ConnectCall): Promise<boolean> {
  const address = targetOf(call)
  if (address === 'hidden' && !isWatching) {
    tell({ kind: 'watching', why: 'the system does not show it where a process connects' })
    void watch()
  }
  if (typeof address !== 'object' || isLoopback(address.host) || (await allowed.has(address, ownListeningPorts)))
    return true
  tell({ kind: 'remote', address, isBlocked: true })
  return false
}

async function watch(): Promise<void> {
  isWatching = true
  try {
    while (!isClosed) {
      for (const address of outgoingConnections())
        if (!(await allowed.has(address, ownListeningPorts))) return tell({ kind: 'remote', address, isBlocked: false })
      await sleep(LOOK_EVERY_MS)
    }
  } catch (error) {
    tell({ kind: 'blind', why: messageOf(error) })
  }
}
