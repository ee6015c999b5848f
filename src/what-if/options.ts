/** The options of `whatIf`, and the error for those that cannot be used. */

import { questions } from '../sim/plan/what-if.ts'
import { anyText, integer, listOf, mapOf, must, object, oneOf, problemOf, trueOrFalse } from '../world/checks.ts'
import { levels } from './levels.ts'
import { incidentKinds, type Scope } from './scope.ts'
import { isKafkaVersion } from './settings/versions.ts'

export const clientNames = ['java', 'librdkafka', 'kafkajs'] as const
export type ClientName = (typeof clientNames)[number]

/** Settings by the names that the broker or the client has for them. */
export type WhatIfSettings = Readonly<Record<string, string | number | boolean>>

/** A cluster, a topic and its clients. A setting that is not given has the default of Apache Kafka, or of the client. */
export interface WhatIfSetup {
  /** Default 3. */
  readonly brokers?: number
  /** Default: as many as `controller.quorum.voters` has, or 3. */
  readonly controllers?: number
  /** Whether the controllers run on brokers. Default: as `process.roles` says, or false. */
  readonly combined?: boolean
  /** The machines are spread over this many racks, each of which can fail. Default: no racks. */
  readonly racks?: number
  /** The replicas of a partition are in this many racks. Default: as many as possible. */
  readonly replicaRacks?: number
  /** The name of each broker's rack or zone. It takes the place of `racks` and `replicaRacks`. */
  readonly brokerRacks?: readonly string[]
  /** The name of each controller's rack. Default: they take the brokers' racks in turn. */
  readonly controllerRacks?: readonly string[]
  /**
   * The rack of each replica of one partition, with the leader's first: of the topic, of the group's offsets, and of the
   * transactions' state. A list also gives the number of replicas. It needs `brokerRacks`. Default: as many racks as possible.
   */
  readonly replicasIn?: { readonly [Each in Log]?: readonly string[] }
  /** Default: `num.partitions`. */
  readonly partitions?: number
  /** Default: `default.replication.factor`. */
  readonly replicas?: number
  /** Of all brokers and controllers. If `process.roles` has one role, only those count that Kafka reads on such a node. */
  readonly settings?: WhatIfSettings
  /** The names among `settings` that count whatever `process.roles` is. */
  readonly onAllNodes?: readonly string[]
  readonly topicSettings?: WhatIfSettings
  /** Whose defaults, names of settings and commits apply. Default `java`. */
  readonly client?: ClientName
  readonly producer?: WhatIfSettings
  readonly consumer?: WhatIfSettings
  /** The time to handle one record, in milliseconds. Default 10. */
  readonly workMs?: number
  /** The release of Apache Kafka, such as `3.9` or `3.9.1`, whose defaults the brokers have. Default 4.4. */
  readonly kafkaVersion?: string
  /** The same for Java's clients. Default: `kafkaVersion`. */
  readonly clientVersion?: string
}

/** The logs whose replicas matter. */
export type Log = 'topic' | 'offsets' | 'transactions'

/** The setup, and how `whatIf` searches. */
export interface WhatIfOptions extends WhatIfSetup, Scope {
  /** Whether it looks for a change of the settings that gives better answers, and searches that too. Default true. */
  readonly remedy?: boolean
  /** The number of threads. It does not change the answers. Default: one for each core, and at most 4. */
  readonly jobs?: number
  /** Is called after each run, with the number of runs so far. */
  readonly onProgress?: (progress: { readonly stage: string; readonly runs: number }) => void
}

/** The four sets of settings. */
export type Part = 'settings' | 'topicSettings' | 'producer' | 'consumer'

export const partWords = {
  settings: 'brokers',
  topicSettings: 'topic',
  topic: 'topic',
  producer: 'producer',
  consumer: 'consumer',
} as const

/** A setup that is invalid, or that Kafka or the client would refuse. */
export class WhatIfError extends Error {
  override readonly name = 'WhatIfError'
  /** The setting that is at fault, if it is a single one. */
  readonly setting: { readonly part: Part; readonly name: string } | undefined

  constructor(message: string, setting?: { readonly part: Part; readonly name: string }) {
    super(message)
    this.setting = setting
  }
}

/** The greatest value of each number. */
export const optionsMax = {
  brokers: 10_000,
  controllers: 9,
  racks: 100,
  replicaRacks: 6,
  partitions: 1_000_000,
  replicas: 6,
  workMs: 1_800_000,
  jobs: 256,
} as const

/** Kafka has about 330 settings. The limit bounds the search for misspelt names. */
const SETTINGS_MAX = 1000

const value = must('text, a number, true or false', (given) => ['string', 'number', 'boolean'].includes(typeof given))
const version = must('a version of Apache Kafka, such as "3.9"', isKafkaVersion)
const settings = { ...mapOf(value, anyText), maxProperties: SETTINGS_MAX }
const RACK_CHARACTERS_MAX = 255
const isRack = (given: unknown) =>
  typeof given === 'string' && given.trim() !== '' && given.length <= RACK_CHARACTERS_MAX
const racks = (max: number) => ({ ...listOf(must("a rack's name", isRack), max), minItems: 1 })
const ofReplicas = racks(optionsMax.replicas)
const kinds = listOf(oneOf(...incidentKinds), SETTINGS_MAX)
const shape = object(
  {},
  {
    ...Object.fromEntries(Object.entries(optionsMax).map(([name, max]) => [name, integer(1, max)])),
    combined: trueOrFalse,
    brokerRacks: racks(optionsMax.brokers),
    controllerRacks: racks(optionsMax.controllers),
    replicasIn: object({}, { topic: ofReplicas, offsets: ofReplicas, transactions: ofReplicas }),
    kinds: { ...kinds, minItems: 1 },
    without: kinds,
    upTo: oneOf(...levels),
    incident: anyText,
    decides: listOf(oneOf(...questions), SETTINGS_MAX),
    remedy: trueOrFalse,
    client: oneOf(...clientNames),
    kafkaVersion: version,
    clientVersion: version,
    settings,
    onAllNodes: listOf(anyText, SETTINGS_MAX),
    topicSettings: settings,
    producer: settings,
    consumer: settings,
    onProgress: must('a function', (given) => typeof given === 'function'),
  },
)

/** @throws {WhatIfError} if an option is unknown, or has a wrong type or range */
export function checkOptions(options: WhatIfOptions): void {
  const problem = problemOf(shape, options, [], 'the setup')
  if (problem !== undefined) throw new WhatIfError(problem.problem)
}
