/**
 * Estimates how many generators a load needs, and how many this machine should run. The costs were measured on one machine, and are
 * scaled by the speed of this one. The estimate can be off by half, so only the run shows if a generator was the limit.
 */

import { producerSettings } from '../../client/options.ts'
import type { Scenario } from './scenario.ts'
import { rateRangeOf } from './schedule.ts'
import { unitsOf } from './shares.ts'
import { BUSY_MAX } from './summary.ts'

export interface GeneratorMachine {
  readonly cores: number
  /** The cores that neither other programs nor the brokers need. At least 1. */
  readonly freeCores: number
  /** The time that it takes for a piece of work, relative to the machine of `COST_US`. */
  readonly slowness: number
  /** The CPU time for a byte of the workload's values, with the driver's codec. */
  readonly compressUs: number
  readonly decompressUs: number
}

interface Size {
  /** The generators of one shard. */
  readonly jobs: number
  /** The generators that all shards should have together. */
  readonly wanted: number
  /** The generators that the load would keep fully busy. */
  readonly cores: number
  /** Whether the generators can offer the load, perhaps with nothing to spare. */
  readonly suffices: boolean
}

/** For one generator. Each client has its own connections and buffers. */
const CLIENTS_MAX = 2_000
const PARTITIONS_MAX = 100_000
const JOBS_MAX = 256
/** A busier generator adds too much of its own delay to the latencies. */
export const BUSY_PLANNED = 0.7
/** Under load, a client's requests grow instead of multiplying. Each should still get a turn this often, besides its linger time. */
const TURN_MS = 20
const COST_US = {
  write: 0.4,
  writeKey: 1.2,
  /** Records of different sizes are handled one by one. */
  writePayload: 2,
  writeByte: 0.002,
  read: 0.3,
  readByte: 0.0015,
  batch: 30,
  request: 120,
  transaction: 400,
} as const

export function clientsOf({ workload, driver }: Scenario): number {
  const producers = workload.producersPerTopic * (driver.transactions?.concurrency ?? 1)
  return workload.topics * (producers + workload.subscriptionsPerTopic * workload.consumersPerSubscription)
}

/** The generators that the clients and partitions need at any rate. */
export function generatorsMin(scenario: Scenario): number {
  const { topics, partitionsPerTopic } = scenario.workload
  return Math.ceil(Math.max(clientsOf(scenario) / CLIENTS_MAX, (topics * partitionsPerTopic) / PARTITIONS_MAX))
}

/**
 * What limits the generators, because each needs one of its own. More transactional producers than the workload has would commit
 * more transactions at a time, and so measure something else.
 */
export function scarcestOf({ workload, driver }: Scenario): { readonly name: string; readonly count: number } {
  const units = unitsOf(workload)
  const producers = workload.topics * workload.producersPerTopic
  return driver.transactions !== undefined && producers < units.count ? { name: 'producer', count: producers } : units
}

/** The cores that the generators of all shards keep busy at the workload's highest rate. */
function coresFor(scenario: Scenario, machine: GeneratorMachine): number {
  const { workload, driver } = scenario
  const { recordBytes, subscriptionsPerTopic: copies } = workload
  const { lingerMs, batchBytes } = producerSettings(driver.producer)
  const rate = rateRangeOf(workload).highest
  const isKeyed = workload.keys !== 'NO_KEY'
  const turns = 1_000 / (TURN_MS + lingerMs)
  const requests = Math.min(rate * (1 + copies), clientsOf(scenario) * turns)
  const openBatches = workload.topics * workload.producersPerTopic * (isKeyed ? workload.partitionsPerTopic : 1)
  const batches = Math.min(rate, Math.max(openBatches * turns, (rate * recordBytes) / Math.max(1, batchBytes)))
  const payloadUs = workload.payload === undefined ? 0 : COST_US.writePayload
  const writeUs = COST_US.write + payloadUs + (isKeyed ? COST_US.writeKey : 0) + recordBytes * COST_US.writeByte
  const readUs = COST_US.read + recordBytes * COST_US.readByte
  const us =
    rate * (writeUs + copies * readUs) +
    batches * COST_US.batch +
    requests * COST_US.request +
    (rate / (driver.transactions?.records ?? Infinity)) * COST_US.transaction
  const codecUs = rate * recordBytes * (machine.compressUs + copies * machine.decompressUs)
  return (us * machine.slowness + codecUs) / 1e6
}

/** `given.jobs` is the user's choice, if there is one. Each shard must have the partitions for its part of `generatorsMin`. */
export function sizeOf(
  scenario: Scenario,
  machine: GeneratorMachine,
  given: { readonly jobs: number | undefined; readonly shards: number },
): Size {
  const { topics } = scenario.workload
  const { shards } = given
  const cores = coresFor(scenario, machine)
  const wanted = Math.max(generatorsMin(scenario), Math.ceil(cores / BUSY_PLANNED))
  const usable = Math.min(JOBS_MAX, machine.freeCores, Math.floor(scarcestOf(scenario).count / shards))
  // Other work must not leave a generator with more clients than it can have.
  const most = Math.max(usable, Math.ceil(generatorsMin(scenario) / shards))
  const least = Math.min(most, Math.ceil(wanted / shards))
  const choices = Array.from({ length: most - least + 1 }, (_, more) => least + more)
  // A few more generators are better than topics that are split among them.
  const jobs = given.jobs ?? choices.find((each) => each <= 2 * least && topics % (each * shards) === 0) ?? least
  return { jobs, wanted, cores, suffices: cores <= BUSY_MAX * shards * Math.min(jobs, machine.freeCores) }
}
