/** Shows the progress of a benchmark: a bar on a terminal, and otherwise a line every few seconds. */

/// <reference path="../cli-progress.d.ts" />

import { SingleBar } from 'cli-progress'
import { duration } from '../../render/figures.ts'

/** A progress display. */
export interface BenchProgress {
  readonly update: (done: number, total: number, label: string) => void
  /** Removes the bar. Nothing is written afterwards. */
  readonly stop: () => void
}

/** Where progress is written. `nowMs` is real time from any origin. */
export interface BenchProgressOptions {
  readonly stream: NodeJS.WriteStream
  readonly nowMs: () => number
}

const LINE_EVERY_MS = 5_000

/** A bar on a terminal, lines elsewhere. */
export function startBenchProgress(options: BenchProgressOptions): BenchProgress {
  return options.stream.isTTY ? startBar(options) : startLines(options)
}

/** Assumes that the remaining runs take as long as the finished ones. Empty until one has finished. */
function timeLeft(elapsedMs: number, done: number, total: number): string {
  return done === 0 ? '' : `, about ${duration((elapsedMs / done) * (total - done))} left`
}

function startBar({ stream, nowMs }: BenchProgressOptions): BenchProgress {
  const startedMs = nowMs()
  const bar = new SingleBar({
    format: '{bar} {value}/{total} runs{left}  {label}',
    stream,
    barsize: 30,
    hideCursor: true,
    clearOnComplete: true,
    stopOnComplete: false,
    fps: 8,
  })
  bar.start(1, 0, { left: '', label: 'starting' })
  return {
    update: (done, total, label) => {
      bar.setTotal(total)
      bar.update(done, { left: timeLeft(nowMs() - startedMs, done, total), label })
    },
    stop: () => bar.stop(),
  }
}

function startLines({ stream, nowMs }: BenchProgressOptions): BenchProgress {
  const startedMs = nowMs()
  // The first line is written immediately.
  let lastMs = startedMs - LINE_EVERY_MS
  return {
    update: (done, total, label) => {
      if (nowMs() - lastMs < LINE_EVERY_MS) return
      lastMs = nowMs()
      const elapsedMs = lastMs - startedMs
      stream.write(`${duration(elapsedMs)}: ${done} of ${total} runs${timeLeft(elapsedMs, done, total)}, ${label}\n`)
    },
    stop: () => undefined,
  }
}
