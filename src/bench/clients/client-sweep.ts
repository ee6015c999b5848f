/**
 * The measurements of clients. In a round of a point, the clients take turns. Each has one run at its full rate and one at a fixed
 * rate, and a run counts only if the broker then has what the client claims to have sent.
 */

import type { ClientConfig } from '../../cluster/security/client-config.ts'
import type { BenchSession } from '../cluster/bench-session.ts'
import type { FullSettings } from '../cluster/settings.ts'
import { estimateOf, marginOf, meanOf } from '../figures/estimate.ts'
import { Histogram, type HistogramData } from '../figures/histogram.ts'
import { latencyFiguresOf } from '../figures/latency-figures.ts'
import { summaryOf } from '../figures/statistics.ts'
import type { AuditOutcome } from '../load/load-jobs.ts'
import { Measurement } from '../rounds/measurement.ts'
import type { WarmUpPlan } from '../rounds/warm-up.ts'
import type { ClientCard, ClientResult } from './client-benchmark.ts'
import type { ProducerSetting } from './client-driver.ts'
import { clientPoints, settingFor } from './client-points.ts'
import type { ClientProcess } from './client-process.ts'
import type { DriverLoad, DriverOutcome } from './driver-messages.ts'

/** Enough unacknowledged records to keep every partition busy, and few enough for a slow client to finish soon. */
const WINDOW = { batchesPerPartition: 8, recordsMin: 2_048, batchesMax: 512 }
/** The default buffer of Java's client, and nearly the default queue of librdkafka. */
const BUFFER = { bytes: 32 * 1_024 * 1_024, records: 90_000 }
/** At a fixed rate, the records of this first time are not timed. */
const LEAD_MS = 100
/** A client that falls this far behind a fixed rate is too slow for it. */
const BEHIND_MS_MAX = 2_000
const TIMED_RECORDS_MAX = 1_000_000

export interface RunningClient {
  readonly card: ClientCard
  readonly process: ClientProcess
}

type CheckedRun = DriverOutcome & AuditOutcome

interface Sample {
  readonly full: CheckedRun
  readonly latency: HistogramData | undefined
}

const rateOf = ({ records, tookUs }: DriverOutcome): number => (records * 1e6) / tookUs

/** Gets further rounds while the interval of any client is too wide. */
class PointMeasurement extends Measurement<RunningClient, Sample> {
  override figures(): readonly number[] | undefined {
    if (this.rounds === 0) return undefined
    const rates = this.targets.map((client) => this.samplesOf(client).map(({ full }) => rateOf(full)))
    return rates.sort((a, b) => marginOf(estimateOf(b)) - marginOf(estimateOf(a)))[0]
  }
}

export class ClientSweep {
  /** One for each point. */
  readonly measurements: readonly PointMeasurement[]
  readonly #points: readonly ProducerSetting[]
  readonly #session: BenchSession
  readonly #clients: readonly RunningClient[]
  readonly #config: ClientConfig

  constructor(session: BenchSession, clients: readonly RunningClient[], config: ClientConfig) {
    this.#session = session
    this.#clients = clients
    this.#config = config
    this.#points = clientPoints(session.settings)
    this.measurements = this.#points.map(
      (point, index) =>
        new PointMeasurement({
          targets: clients.filter((client) => this.#settingOf(client, point) !== undefined),
          run: (client) => this.#sample(client, this.#settingOf(client, point)!),
          startsReversed: index % 2 === 1,
        }),
    )
  }

  /** A cycle has one run for each codec. */
  warmUpPlans(): readonly WarmUpPlan[] {
    return this.#clients.map((client) => {
      const own = this.#points.flatMap((point) => this.#settingOf(client, point) ?? [])
      const runs = own
        .filter(({ codec }, index) => codec !== own[index - 1]?.codec)
        .map((setting) => async () => {
          const run = await this.#run(client, setting, fullLoad(this.#session.settings, setting))
          return run && rateOf(run)
        })
      return { target: client.card.name, runs }
    })
  }

  results(): readonly ClientResult[] {
    return this.#clients.flatMap((client) =>
      this.#points.flatMap((point, index) => {
        const samples = this.measurements[index]!.samplesOf(client)
        if (samples.length === 0) return []
        return {
          client: client.card.name,
          setting: this.#settingOf(client, point)!,
          ...figuresOf(samples, this.#session.settings),
        }
      }),
    )
  }

  #settingOf({ card }: RunningClient, point: ProducerSetting): ProducerSetting | undefined {
    return settingFor(card, point, this.#session.settings)
  }

  async #sample(client: RunningClient, setting: ProducerSetting): Promise<Sample | undefined> {
    const { settings } = this.#session
    const full = await this.#run(client, setting, fullLoad(settings, setting))
    if (full === undefined || settings.loadMs === 0) return full && { full, latency: undefined }
    const load = pacedLoad(settings, setting)
    const paced = await this.#run(client, setting, load)
    if (paced === undefined) return undefined
    const histogram = new Histogram()
    for (const us of paced.latenciesUs) histogram.record(us)
    return { full, latency: histogram.count === load.timedTo - load.timedFrom ? histogram.data() : undefined }
  }

  #run({ card, process }: RunningClient, setting: ProducerSetting, load: DriverLoad): Promise<CheckedRun | undefined> {
    const session = this.#session
    const { partitions, acks, recordBytes } = session.settings
    const { batchBytes, codec, lingerMs } = setting
    const label = `${card.name}, ${batchBytes / 1_024} KiB, ${codec}${card.hasLinger ? `, linger ${lingerMs} ms` : ''}`
    return session.withTopic(
      session.targets[0]!,
      { partitions: partitions[0]!, acks: acks[0]! },
      label,
      async (place) => {
        const claim = await process.run({ setting, topic: place.topic, config: this.#config, load })
        const records = load.primingRecords + claim.records
        const audit = await session.run<AuditOutcome>(undefined, {
          kind: 'audit',
          records,
          codec,
          recordBytes: recordBytes[0]!,
          ...place,
        })
        return { ...claim, ...audit.outcome }
      },
    )
  }
}

function bufferedRecordsMax({ recordBytes }: FullSettings): number {
  return Math.min(BUFFER.records, Math.ceil(BUFFER.bytes / recordBytes[0]!))
}

function fullLoad(settings: FullSettings, { batchRecords }: ProducerSetting): DriverLoad {
  const partitions = settings.partitions[0]!
  const window = Math.max(WINDOW.recordsMin, WINDOW.batchesPerPartition * partitions * batchRecords)
  return {
    primingRecords: partitions,
    recordsPerSecond: 0,
    sendMs: settings.measureMs,
    recordsMax: Math.ceil(settings.bytesMax / settings.recordBytes[0]!),
    unacknowledgedMax: Math.min(window, WINDOW.batchesMax * batchRecords, bufferedRecordsMax(settings)),
    timedFrom: 0,
    timedTo: 0,
  }
}

function pacedLoad(settings: FullSettings, setting: ProducerSetting): DriverLoad {
  const { recordsPerSecond, loadMs } = settings
  const { primingRecords, recordsMax } = fullLoad(settings, setting)
  const recordsIn = (ms: number): number =>
    Math.min(Math.ceil((recordsPerSecond * ms) / 1_000), recordsMax >> 2, TIMED_RECORDS_MAX)
  // A shorter time would see only the records at the start of a batch, which wait longest.
  const timedMs = Math.max(loadMs, 2 * setting.lingerMs)
  return {
    primingRecords,
    recordsPerSecond,
    sendMs: LEAD_MS + timedMs + setting.lingerMs + BEHIND_MS_MAX,
    recordsMax,
    unacknowledgedMax: bufferedRecordsMax(settings),
    timedFrom: recordsIn(LEAD_MS),
    timedTo: recordsIn(LEAD_MS) + recordsIn(timedMs),
  }
}

function figuresOf(samples: readonly Sample[], settings: FullSettings): Omit<ClientResult, 'client' | 'setting'> {
  const runs = samples.map(({ full }) => full)
  const recordsPerSecond = summaryOf(runs.map(rateOf))
  const latencies = samples.flatMap(({ latency }) => latency ?? [])
  // The latency of a client that falls behind depends only on the length of the run.
  const keptUp = latencies.length === samples.length && recordsPerSecond.median > settings.recordsPerSecond
  return {
    snippet: runs[0]!.snippet,
    recordsPerSecond,
    cpuSecondsPerGigabyte: summaryOf(
      runs.map(({ cpuUs, records }) => (cpuUs * 1_000) / (records * settings.recordBytes[0]!)),
    ),
    recordsPerBatch: meanOf(runs.map(({ tally }) => tally.records / tally.batches)),
    compressionRatio: meanOf(runs.map(({ tally, plainBytes }) => plainBytes / tally.bytes)),
    ...(keptUp && { latency: latencyFiguresOf(latencies) }),
  }
}
