/** The process and its event loop, under the names of prom-client. The event loop stands in for Kafka's thread pools. */

import { type Family, labelText, single } from '../family.ts'
import type { ProcessReading } from '../process-watch.ts'
import type { Reading } from '../reading.ts'

const IDLE = 'The share of the time in which the event loop was idle, from 0 to 1.'

/** A counter if its name says so. */
function measured(name: string, help: string, read: (process: ProcessReading) => number | undefined): Family<Reading> {
  return single(name.endsWith('_total') ? 'counter' : 'gauge', name, help, (reading) => read(reading.process))
}

function delay(statistic: keyof NonNullable<ProcessReading['delay']>, words: string): Family<Reading> {
  return measured(
    `nodejs_eventloop_lag_${statistic}_seconds`,
    `The ${words} of the delay of the event loop.`,
    (read) => read.delay?.[statistic],
  )
}

export const processFamilies: readonly Family<Reading>[] = [
  measured('nodejs_eventloop_lag_seconds', 'The mean of the delay of the event loop.', (read) => read.delay?.mean),
  delay('min', 'minimum'),
  delay('mean', 'mean'),
  delay('p50', 'median'),
  delay('p90', '90th percentile'),
  delay('p99', '99th percentile'),
  delay('max', 'maximum'),
  {
    ...measured('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', IDLE, ({ idle }) => idle),
    confluentName: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate',
  },
  {
    ...measured('kafka_network_socketserver_networkprocessoravgidle_percent', IDLE, ({ idle }) => idle),
    confluentName: 'kafka_network_socketserver_networkprocessoravgidlepercent',
  },
  measured('process_cpu_seconds_total', 'CPU time.', ({ cpu }) => (cpu.user + cpu.system) / 1e6),
  measured('process_cpu_user_seconds_total', 'CPU time in user mode.', ({ cpu }) => cpu.user / 1e6),
  measured('process_cpu_system_seconds_total', 'CPU time in the kernel.', ({ cpu }) => cpu.system / 1e6),
  measured('process_start_time_seconds', 'The start of the process, in Unix time.', () =>
    Math.round(performance.timeOrigin / 1000),
  ),
  measured('process_resident_memory_bytes', 'Resident memory.', ({ memory }) => memory.rss),
  measured('nodejs_heap_size_total_bytes', 'The size of the JavaScript heap.', ({ memory }) => memory.heapTotal),
  measured('nodejs_heap_size_used_bytes', 'The used part of the JavaScript heap.', ({ memory }) => memory.heapUsed),
  measured('nodejs_external_memory_bytes', 'Memory outside the heap, mostly buffers.', ({ memory }) => memory.external),
  measured('process_open_fds', 'Open file descriptors (Linux).', (read) => read.openFiles),
  measured('process_max_fds', 'The limit on open file descriptors (Linux, macOS).', (read) => read.openFilesMax),
  measured(
    'kafka_server_kafkaserver_linux_disk_read_bytes',
    'Bytes read from storage so far (Linux).',
    (read) => read.diskReadBytes,
  ),
  measured(
    'kafka_server_kafkaserver_linux_disk_write_bytes',
    'Bytes written to storage so far (Linux).',
    (read) => read.diskWriteBytes,
  ),
  {
    name: 'samsa_build_info',
    type: 'gauge',
    help: '1, with the versions of samsa and Node, and the ids of the node and its cluster.',
    labels: ['version', 'nodejs_version', 'node_id', 'cluster_id'],
    samples: ({ node, process: { version } }) => [
      [labelText({ version, nodejs_version: process.version, node_id: node.nodeId, cluster_id: node.clusterId }), 1],
    ],
  },
]
