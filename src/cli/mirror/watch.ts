/** Prints a mirror's lag to standard output, and detects when it has copied what the source held at the start. */

import { setTimeout as delay } from 'node:timers/promises'
import { partitionName } from '../../client/topic-partition.ts'
import { counted } from '../../render/figures.ts'
import type { Mirror, MirrorStatus } from '../../services/mirror/mirror.ts'
import { MirrorError } from '../../services/mirror/mirror-error.ts'
import { operatingFailure } from '../command-error.ts'
import type { LogFormat } from '../process/log-lines.ts'

export interface WatchOptions {
  readonly statusIntervalMs: number
  readonly untilEnd?: boolean
  /** With `untilEnd`, it is a failure if no topic is selected. */
  readonly needsTopics: boolean
  readonly log: LogFormat
  readonly warn: (message: string) => void
  readonly signal: AbortSignal
}

const LOOK_MS = 100
/** `--until-end` fails after this long without progress, so that a script does not wait for ever. */
const STALLED_MS = 150_000

/** Resolves only with `untilEnd`, or when aborted. @throws {CommandError} if the end cannot be reached */
export async function watch(mirror: Mirror, options: WatchOptions): Promise<void> {
  const { statusIntervalMs, untilEnd = false, signal } = options
  const goal = new Goal()
  let printAtMs = 0
  while (!signal.aborted) {
    const status = await statusOf(mirror, options)
    if (untilEnd && options.needsTopics && status?.partitions.length === 0 && status.pending.length === 0)
      throw operatingFailure(
        'nothing was copied, because --topics selects no topic of the source that can be copied; check the patterns',
      )
    const isAtEnd = untilEnd && goal.isReachedBy(status)
    if (status !== undefined && (isAtEnd || !untilEnd || performance.now() >= printAtMs)) {
      printAtMs = performance.now() + statusIntervalMs
      const time = new Date().toISOString()
      const json = () => JSON.stringify({ time, behind: behindIn(status.partitions), ...status })
      process.stdout.write(`${options.log === 'json' ? json() : `${time} ${statusText(status)}`}\n`)
    }
    if (isAtEnd) return
    await delay(untilEnd ? LOOK_MS : statusIntervalMs, undefined, { ref: false })
  }
}

/** `6 partitions, 1 200 records copied, 35 records behind (most: orders-2, 30)`. */
function statusText({ copied, pending, partitions }: MirrorStatus): string {
  if (partitions.length + pending.length === 0) return 'the source has no topic to copy; --topics selects them'
  const starting = partitions.filter(({ next }) => next === undefined).length
  const behind = behindIn(partitions)
  const [most] = partitions.toSorted((a, b) => behindIn([b]) - behindIn([a]))
  const states = [
    ...(behind > 0
      ? [`${counted(behind, 'record')} behind (most: ${partitionName(most!)}, ${behindIn([most!])})`]
      : []),
    ...(starting > 0 ? [`${starting} starting`] : []),
    ...(pending.length > 0 ? [`${counted(pending.length, 'topic')} not ready at the target`] : []),
  ]
  return `${counted(partitions.length, 'partition')}, ${counted(copied, 'record')} copied, ${states.join(', ') || 'up to date'}`
}

function behindIn(partitions: MirrorStatus['partitions']): number {
  return partitions.reduce((sum, { end, next = end }) => sum + Math.max(0, end - next), 0)
}

async function statusOf(mirror: Mirror, { warn }: WatchOptions): Promise<MirrorStatus | undefined> {
  try {
    return await mirror.status()
  } catch (error) {
    if (!(error instanceof MirrorError)) throw error
    warn(`cannot determine the lag: ${error.message}`)
    return undefined
  }
}

/** The end of each partition when it was first seen. */
class Goal {
  readonly #ends = new Map<string, number>()
  #left = ''
  #movedAtMs = performance.now()

  /** @throws {CommandError} if the mirror has made no progress for too long */
  isReachedBy(status: MirrorStatus | undefined): boolean {
    const left = status === undefined ? this.#left : this.#leftOf(status)
    if (status !== undefined && left === '') return true
    if (left !== this.#left) this.#movedAtMs = performance.now()
    this.#left = left
    if (performance.now() - this.#movedAtMs < STALLED_MS) return false
    const next =
      'see the warnings above, or end a transaction that is open there (samsa transactions); run the same command to continue'
    throw operatingFailure(`no progress for ${STALLED_MS / 1000} s with ${left.slice(0, 200) || 'any topic'}; ${next}`)
  }

  #leftOf({ pending, partitions }: MirrorStatus): string {
    const unfinished = partitions.flatMap(({ next, end, ...place }) => {
      const name = partitionName(place)
      if (!this.#ends.has(name)) this.#ends.set(name, end)
      if (next === undefined) return [name]
      return next < Math.min(end, this.#ends.get(name)!) ? [`${name} at offset ${next}`] : []
    })
    return [...pending, ...unfinished].join(', ')
  }
}
