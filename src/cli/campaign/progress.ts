/** Shows the progress of a campaign: a bar on a terminal, and otherwise a line every few seconds. */

/// <reference path="../cli-progress.d.ts" />

import { SingleBar } from 'cli-progress'
import type { CampaignProgress } from '../../campaign/campaign.ts'
import { counted, duration, grouped } from '../../render/figures.ts'

export interface Progress {
  update(state: CampaignProgress): void
  /** Keeps the bar out of what `write` prints. */
  hideDuring(write: () => void): void
  /** Removes the bar or stops the lines. Nothing is written afterwards. */
  stop(): void
}

export interface ProgressOptions {
  /** The total number of seeds; undefined if a time limit decides. */
  readonly seeds: number | undefined
  /** With true, it leaves no lines behind, so there is only the bar. Default: false. */
  readonly isQuiet?: boolean
  readonly stream: NodeJS.WriteStream
  /** Real time in milliseconds from any origin. */
  readonly nowMs: () => number
}

/** A bar on a terminal, lines elsewhere. */
export function startProgress(options: ProgressOptions): Progress {
  const isWatched = options.stream.isTTY && options.seeds !== undefined
  if (isWatched) return startBar(options)
  return options.isQuiet
    ? { update: () => undefined, hideDuring: (write) => write(), stop: () => undefined }
    : startLines(options)
}

function startBar({ seeds, stream, nowMs }: ProgressOptions): Progress {
  const startedMs = nowMs()
  const bar = new SingleBar({
    format: '{bar} {value}/{total} seeds  {tally}',
    stream,
    barsize: 30,
    hideCursor: true,
    clearOnComplete: true,
    stopOnComplete: false,
    fps: 8,
  })
  let done = 0
  const start = () => bar.start(seeds ?? 0, done, { tally: '' })
  start()
  return {
    update(state) {
      done = state.seeds
      bar.update(done, { tally: tally(state, nowMs() - startedMs) })
    },
    hideDuring(write) {
      bar.stop()
      write()
      start()
    },
    stop: () => bar.stop(),
  }
}

const LINE_EVERY_MS = 5_000

function startLines({ seeds, stream, nowMs }: ProgressOptions): Progress {
  const startedMs = nowMs()
  let latest: CampaignProgress = { seeds: 0, events: 0, failures: 0, firstFailure: undefined, differences: 0 }
  const timer = setInterval(() => {
    const elapsedMs = nowMs() - startedMs
    const of = seeds === undefined ? '' : ` of ${grouped(seeds)}`
    stream.write(`${duration(elapsedMs)}: ${grouped(latest.seeds)}${of} seeds, ${tally(latest, elapsedMs)}\n`)
  }, LINE_EVERY_MS)
  // The timer must not keep the process alive.
  timer.unref()
  return {
    update: (state) => {
      latest = state
    },
    hideDuring: (write) => write(),
    stop: () => clearInterval(timer),
  }
}

function tally({ seeds, events, failures, firstFailure, differences }: CampaignProgress, elapsedMs: number): string {
  const perSecond = (count: number): string => {
    const rate = elapsedMs > 0 ? (count * 1_000) / elapsedMs : 0
    return rate < 10 ? String(Math.round(rate * 10) / 10) : grouped(rate)
  }
  const differing = differences > 0 ? `, ${counted(differences, 'difference')}` : ''
  const where = firstFailure === undefined ? '' : ` (seed ${firstFailure}${failures > 1 ? ', …' : ''})`
  return `${perSecond(seeds)} seeds/s, ${perSecond(events)} events/s, ${grouped(failures)} failed${where}${differing}`
}
