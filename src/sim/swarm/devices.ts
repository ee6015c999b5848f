/** Draws the behaviour of the network, the disks and the clocks. */

import type { Chooser } from '../draws/chooser.ts'
import type { Plan, PlannedProducers } from '../plan/plan.ts'

/** What a power loss does to unsynced pages; the rest are lost. A page is written sector by sector, so it often tears. */
const pageOutcomes = [
  { pageKeptPerMillion: 400_000, pageTornPerMillion: 200_000 },
  { pageKeptPerMillion: 600_000, pageTornPerMillion: 400_000 },
  { pageKeptPerMillion: 800_000, pageTornPerMillion: 100_000 },
  { pageKeptPerMillion: 200_000, pageTornPerMillion: 600_000 },
  { pageKeptPerMillion: 0, pageTornPerMillion: 1_000_000 },
] as const

const linux = {}
const macOs = { ignoresCase: true }
const windows = { ignoresCase: true, ignoresDirectorySyncs: true }
/** Windows is rarer than the other two together, because its journal keeps the order of changes and so hides a missing sync. */
const platforms = [linux, linux, linux, macOs, windows, windows]

/** The mean durations of a message and of a sync, in microseconds. */
const speedsFor = {
  'any-client': { latency: [300, 500, 2000, 15_000], sync: [700, 1500, 8000, 40_000] },
  // Every append waits for a sync on each replica, so slow devices leave time for few operations.
  'durable-writes': {
    latency: [300, 300, 500, 500, 500, 2000, 2000, 15_000],
    sync: [700, 700, 1500, 1500, 1500, 8000, 8000, 40_000],
  },
  // These clients give up within a fraction of a second, so they would complete nothing on slow devices.
  'impatient-writes': { latency: [300, 500, 500, 2000], sync: [700, 1500, 1500, 8000] },
}

export type DeviceUse = keyof typeof speedsFor

export function drawDevices(choose: Chooser, use: DeviceUse = 'any-client'): Pick<Plan, 'network' | 'disk' | 'clock'> {
  const speeds = speedsFor[use]
  // The timers of a busy process fire late, so deferred work meets the messages that arrive meanwhile.
  const timersLateUs = choose.pick('timers-late', [0, 0, 1000, 10_000])
  return {
    network: {
      latencyMeanUs: choose.pick('latency', speeds.latency),
      // Every piece of a message is an event, so small pieces are rare.
      splitPerMillion: choose.pick('split', [0, 0, 0, 0, 20_000, 20_000, 20_000, 300_000]),
      segmentBytesMax: choose.oneIn('small-segments', 3)
        ? choose.weighted('segment', [150, 1460], (bytes) => bytes)
        : 65_536,
      receiveWindowBytes: choose.pick('window', [262_144, 262_144, 4096]),
      sendBufferBytes: choose.pick('send-buffer', [65_536, 65_536, 2048]),
    },
    disk: {
      syncMeanUs: choose.pick('sync', speeds.sync),
      // A read that misses the page cache lasts long enough for the log to change meanwhile.
      readMeanUs: choose.pick('read', [60, 60, 60, 500]),
      ...choose.pick('platform', platforms),
      ...choose.pick('pages', pageOutcomes),
      tornInOrderPerMillion: choose.pick('torn-in-order', [0, 500_000, 1_000_000]),
      sizeKeptPerMillion: choose.pick('size-kept', [0, 500_000, 1_000_000]),
      oneSectorLostPerMillion: choose.pick('one-sector', [100_000, 500_000, 500_000, 900_000, 900_000]),
      // No recovery can cope with a kernel that still shows pages that it failed to write (docs/internals/decisions/0004-failed-sync.md).
      droppedRevertsPerMillion: 1_000_000,
      // Only a probability strictly between 0 and 1 reorders the changes of a directory.
      entryKeptPerMillion: choose.pick('entry-kept', [500_000, 500_000, 500_000, 700_000, 0, 1_000_000]),
    },
    clock: timersLateUs === 0 ? {} : { timersLateUs },
  }
}

export function drawWallClock(choose: Chooser): Plan['clock'] {
  return {
    skewMs: choose.pick('skew', [0, 0, -3000, 250, 60_000]),
    driftPpm: choose.pick('drift', [0, 0, 50, -200, 1000]),
  }
}

/** Lost packets are sent again later. They matter most to producers with a short delivery timeout, and only slow the others down. */
export function drawPacketLoss(choose: Chooser, { deliveryTimeoutMs }: PlannedProducers): Plan['network'] {
  if (deliveryTimeoutMs === undefined) return choose.oneIn('lossy', 8) ? { resentPerMillion: 40_000 } : {}
  return choose.oneIn('lossy', 4) ? {} : { resentPerMillion: choose.pick('rate', [40_000, 120_000, 300_000]) }
}
