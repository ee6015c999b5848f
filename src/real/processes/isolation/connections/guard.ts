/**
 * Keeps the descendants of this process from opening TCP connections to other machines, in whatever language they are written.
 *
 * On Linux the kernel asks a thread of this process before each `connect`. Unlike in a network namespace, all local servers and ports
 * stay as they are. Elsewhere that thread lists the open connections, so it misses a short one, and sees the others late.
 * It guards against mistakes, and not against malicious code. It does not see UDP, or what a local proxy passes on.
 */

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import type { Address } from '../../../../world/network.ts'
import type { AllowedAddress } from './allowed-addresses.ts'
import { installFilter } from './connect-filter.ts'

export type GuardEvent =
  | { readonly kind: 'remote'; readonly address: Address; readonly isBlocked: boolean }
  /** From now on it only watches some or all processes. `why` is a clause. */
  | { readonly kind: 'watching'; readonly why: string }
  /** It cannot even watch. */
  | { readonly kind: 'blind'; readonly why: string }

/** The messages to its thread. */
export type GuardOrder = { readonly kind: 'serve'; readonly listener: number } | { readonly kind: 'watch' | 'close' }

export interface GuardOptions {
  readonly allowed: readonly AllowedAddress[]
  /** A program that must gain privileges, such as `sudo`. It could not under the kernel's filter. */
  readonly privileged: string | undefined
  readonly onEvent: (event: GuardEvent) => void
}

const THREAD = new URL('../../../../../dist/real/processes/isolation/connections/guard-thread.js', import.meta.url)

/** Guards the processes that this thread starts from now on. Returns the function that ends the guard. */
export async function guardConnections({ allowed, privileged, onEvent }: GuardOptions): Promise<() => Promise<void>> {
  // A thread that started after the filter would have it too, and would wait for itself.
  const thread = new Worker(THREAD, { workerData: allowed, execArgv: [], trackUnmanagedFds: false })
  const order = (message: GuardOrder): void => thread.postMessage(message)
  await once(thread, 'message')
  thread.on('message', onEvent)
  const listener = privileged === undefined ? await installFilter() : { why: `${privileged} needs its privileges` }
  if (typeof listener === 'number') order({ kind: 'serve', listener })
  else {
    onEvent({ kind: 'watching', why: listener.why })
    order({ kind: 'watch' })
  }
  return async () => {
    order({ kind: 'close' })
    await once(thread, 'exit')
  }
}
