/** The interactive display of a cluster, with keys to kill, pause and restart its brokers. */

import { type Audience, brokerText, lineAudience } from './audience.ts'
import type { BrokerProcess } from './broker-process.ts'
import { brokerNews } from './cluster-news.ts'
import { screenLines } from './cluster-screen.ts'
import type { ClusterView } from './cluster-view.ts'
import type { LocalCluster } from './local-cluster.ts'
import { Terminal } from './terminal.ts'

/** How many event lines are kept. No screen shows more. */
const HAPPENED_MAX = 200
const CTRL_C = '\u0003'

export class TerminalAudience implements Audience {
  readonly #cluster: LocalCluster
  readonly #onQuit: () => void
  readonly #terminal: Terminal
  #view: ClusterView | undefined
  #chosen = 1
  #happened: string[] = []
  #isEnding = false

  /** Takes over the terminal. `onQuit` is called for each key press that requests a stop. */
  constructor(cluster: LocalCluster, onQuit: () => void) {
    this.#cluster = cluster
    this.#onQuit = onQuit
    cluster.hasTerminal = true
    this.#terminal = new Terminal({
      input: process.stdin,
      output: process.stdout,
      onKey: (key) => this.#pressed(key),
      onResize: () => this.#draw(),
    })
  }

  /** Partition changes are not listed as events, because the table shows them. */
  show(view: ClusterView, before: ClusterView): void {
    this.#view = view
    for (const line of brokerNews(before, view)) this.#addEvent(line)
    this.#draw()
  }

  /** If standard error is redirected, the line is written there too. */
  logged(broker: number, line: string): void {
    this.#addEvent(brokerText(broker, line))
    if (!process.stderr.isTTY) lineAudience.logged(broker, line)
    this.#draw()
  }

  /** From now on only the quit keys work. */
  ending(): void {
    this.#isEnding = true
    this.#draw()
  }

  close(): void {
    this.#terminal.close()
    this.#cluster.hasTerminal = false
  }

  /** Adds a timestamped line to the recent events. */
  #addEvent(line: string): void {
    const time = new Date().toTimeString().slice(0, 8)
    this.#happened = [...this.#happened, `${time} ${line}`].slice(-HAPPENED_MAX)
  }

  #draw(): void {
    if (this.#view === undefined) return
    const shown = { ...this.#view, chosen: this.#chosen, happened: this.#happened, isEnding: this.#isEnding }
    this.#terminal.show(screenLines(shown, this.#terminal.size))
  }

  #pressed(key: string): void {
    const { brokers } = this.#cluster
    if (key === 'q' || key === CTRL_C) return this.#onQuit()
    if (this.#isEnding) return
    const chosen = brokers[this.#chosen - 1]!.process
    if (key === 'k') void chosen.kill()
    else if (key === 'p') this.#pause(chosen)
    else if (key === 'r') void restart(chosen)
    else if (key === 'up') this.#chosen = Math.max(1, this.#chosen - 1)
    else if (key === 'down') this.#chosen = Math.min(brokers.length, this.#chosen + 1)
    else if (brokers.some(({ id }) => String(id) === key)) this.#chosen = Number(key)
    this.#draw()
  }

  #pause(chosen: BrokerProcess): void {
    if (process.platform === 'win32') this.#addEvent('this system cannot pause a process')
    else chosen.pause(!chosen.isPaused)
  }
}

/** A running broker is stopped cleanly first. */
async function restart(broker: BrokerProcess): Promise<void> {
  await broker.leave()
  await broker.stop()
  await broker.start()
}
