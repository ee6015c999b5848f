/** Where the state of a cluster is shown: on an interactive terminal (`terminal-audience.ts`), or as log lines. */

import type { LogLevel } from '../../broker/observe/observer.ts'
import { printable } from '../../render/printable.ts'
import { say, sayEntry } from '../process/log-lines.ts'
import { brokerNews, partitionNews } from './cluster-news.ts'
import type { ClusterView } from './cluster-view.ts'

export interface Audience {
  /** In the first call, `before` is the view itself. */
  show(view: ClusterView, before: ClusterView): void
  /** Shows a line from a broker's standard error. */
  logged(broker: number, line: string): void
  /** Shows that the cluster is stopping. `by` names the signal or key. */
  ending(by: string): void
  /** Idempotent. */
  close(): void
}

/** Writes timestamped log lines to standard error. */
export const lineAudience: Audience = {
  show: (view, before) => {
    for (const line of [...brokerNews(before, view), ...partitionNews(before, view)]) say(line)
  },
  logged: (broker, line) => {
    const [, time, level, message] = LOG_LINE.exec(line) ?? []
    // Any other line is the error with which the process exits.
    if (message === undefined) sayEntry({ level: 'error', message: line, nodeId: broker })
    else sayEntry({ time: time!, level: level as LogLevel, message, nodeId: broker })
  },
  ending: (by) => say(`${by}: stopping all brokers${by.startsWith('SIG') ? '; repeat it to kill them at once' : ''}`),
  close: () => undefined,
}

/** A broker's log line in the text format. */
const LOG_LINE = /^(\d{4}-\S+Z) (info|warn|error) (.*)$/

/** The message of a log line with the broker's id, escaped for a terminal. */
export function brokerText(broker: number, line: string): string {
  return printable(`broker ${broker}: ${LOG_LINE.exec(line)?.[3] ?? line}`)
}
