/** Reads the queues and the client software of the open connections. */

import type { MonitoredNode } from '../../broker/broker.ts'
import { labelText } from './family.ts'
import type { Pace } from './pace.ts'

export interface ConnectionsReading {
  readonly waitingRequests: number
  readonly waitingResponses: number
  /** The number of connections by the labels of their software and listener. */
  readonly bySoftware: ReadonlyMap<string, number>
}

/** The most kinds of client software that are reported. */
const SOFTWARE_MAX = 1000

export async function readConnections({ counters }: MonitoredNode, pace: Pace): Promise<ConnectionsReading> {
  const bySoftware = new Map<string, number>()
  const reading = { waitingRequests: 0, waitingResponses: 0, bySoftware }
  for (const { listener, software, waitingRequests, waitingResponses } of [...counters.openConnections]) {
    if (pace.isDue) await pace.pause()
    reading.waitingRequests += waitingRequests
    reading.waitingResponses += waitingResponses
    const labels = labelText({
      client_software_name: software.name,
      client_software_version: software.version,
      listener,
    })
    const count = bySoftware.get(labels) ?? 0
    if (count > 0 || bySoftware.size < SOFTWARE_MAX) bySoftware.set(labels, count + 1)
  }
  return reading
}
