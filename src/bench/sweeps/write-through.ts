/**
 * Writes for as long as it may, at a rate that the disk can follow. Filling the page cache would take a share of the machine's
 * memory, whatever that is. So the load comes in slices, and each is synced while the next is written. At most two slices wait
 * for the disk, and the time ends when the last has reached it.
 */

export interface WriteThrough {
  readonly msMax: number
  readonly bytesMax: number
  /** The least and the most that one call of `write` may be asked for. */
  readonly sliceBytes: { readonly min: number; readonly max: number }
  /** Writes until either limit is reached, and returns the bytes. */
  readonly write: (ms: number, bytes: number) => Promise<number>
  /** Resolves with whether everything that was written before the call is on the disk. */
  readonly sync: () => Promise<boolean>
  readonly nowMs: () => number
  readonly isInterrupted: () => boolean
}

/** Writes at least one slice. Rejects if `write` does. */
export async function writeThrough(
  plan: WriteThrough,
): Promise<{ readonly tookMs: number; readonly isSynced: boolean }> {
  const { msMax, bytesMax, sliceBytes, write, sync, nowMs, isInterrupted } = plan
  // What earlier runs have left must not count.
  let isSynced = await sync()
  let syncing = Promise.resolve(true)
  const beganMs = nowMs()
  const leftMs = (): number => beganMs + msMax - nowMs()
  let leftBytes = bytesMax
  do {
    leftBytes -= await write(leftMs(), Math.min(leftBytes, sliceBytes.max))
    isSynced = (await syncing) && isSynced
    syncing = sync()
  } while (leftMs() > 0 && leftBytes >= sliceBytes.min && !isInterrupted())
  isSynced = (await syncing) && isSynced
  return { tookMs: nowMs() - beganMs, isSynced }
}

/**
 * The order of the runs, and the share of the limits that each gets. Memory that the last run has freed can be several times faster
 * to fill than other memory, above all in a virtual machine. So brokers that share a machine take turns, in which each follows
 * itself as often as it follows another, and the very first turn does not count.
 */
export function turnsOf<Runner>(
  runners: readonly Runner[],
  sharesMachine: boolean,
): { readonly order: readonly { readonly runner: Runner; readonly counts: boolean }[]; readonly share: number } {
  if (!sharesMachine) return { order: runners.map((runner) => ({ runner, counts: true })), share: 1 }
  const thereAndBack = [...runners, ...runners.toReversed()]
  const order = [runners[0]!, ...thereAndBack, ...thereAndBack]
  return { order: order.map((runner, at) => ({ runner, counts: at > 0 })), share: 1 / 5 }
}
