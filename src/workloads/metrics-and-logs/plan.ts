/**
 * Generates the plan of *metrics and logs*. Actors: `host-0` …, which each write to one partition per topic,
 * `dashboard` and `archiver`.
 */

import { chooseCompression } from '../choices/compression-choices.ts'
import { type Draft, numbered } from '../choices/operation-order.ts'
import { chooseTopics } from '../choices/topic-choices.ts'
import type { PlannedTopic, Workload } from '../workload.ts'

const INCIDENT_MS = 300

/** Generates the topics and about `size` operations. */
export const planMetricsAndLogs: Workload['generate'] = (choose, size) => {
  const topics = chooseTopics(choose, ['metrics', 'logs'], 2)
  const metrics = topics[0]!
  const logs = topics[1]!
  const spanMs = 2000 + choose('span', 0, 10_001)
  const hosts = 2 + choose('hosts', 0, 3)
  const place = ({ name, partitions }: PlannedTopic, index: number) => ({ topic: name, partition: index % partitions })
  const host = (topic: PlannedTopic, index: number) => ({
    actor: `host-${index}`,
    ...place(topic, index),
    ...chooseCompression(choose, index),
  })
  const drafts: Draft[] = []
  const sends = Math.ceil(size / 3)
  for (let ordinal = 0; ordinal < sends; ordinal++) {
    const scrapeMs = Math.floor((spanMs * (ordinal - (ordinal % hosts))) / sends)
    drafts.push({ atMs: scrapeMs, kind: 'send-metrics', count: 4, ...host(metrics, ordinal % hosts) })
    const incidentMs = choose('incident', ordinal % 2, spanMs) + choose('delay', ordinal, INCIDENT_MS)
    const lines =
      choose('quiet', ordinal, 3) === 0
        ? { atMs: choose('when', ordinal, spanMs), count: 1 }
        : { atMs: incidentMs, count: 4 + choose('lines', ordinal, 12) }
    drafts.push({ ...lines, kind: 'send-logs', ...host(logs, choose('host', ordinal, hosts)) })
  }
  const runs = Math.ceil(size / 6)
  for (let run = 1; run <= runs; run++) {
    const polls = { atMs: Math.floor((spanMs * run) / runs), count: 1 + choose('polls', run, 4) }
    drafts.push({ ...polls, actor: 'dashboard', kind: 'watch', ...place(metrics, 0) })
    drafts.push({ ...polls, actor: 'archiver', kind: 'archive', ...place(logs, run) })
  }
  return { topics, operations: numbered(drafts) }
}
