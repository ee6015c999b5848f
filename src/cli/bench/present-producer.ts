/** Reads `--producer` with the readers of `samsa what-if`, and keeps the settings that decide the size of a batch. */

import {
  ADVISED_CLIENTS,
  type AdvisedClient,
  CLIENT_DEFAULTS,
  type Coding,
  configLines,
  levelSetting,
  type PresentSetup,
  type ProducerConfig,
} from '../../bench/advice/producer-config.ts'
import { usualSettings } from '../../bench/cluster/settings.ts'
import { clientName } from '../../bench/report/units.ts'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import { abridged, counted } from '../../render/figures.ts'
import { isPlaceholder, type Settings, type Sourced } from '../../what-if/described/description.ts'
import { isBefore } from '../../what-if/settings/versions.ts'
import { wrongUsage } from '../command-error.ts'
import { PLACEHOLDER, refusal } from '../what-if/files/refusal.ts'
import { clientsOf } from '../what-if/gathered.ts'
import { type BenchOptions, LINGER_MS_MAX } from './options.ts'

const INTEGER_MAX = 2 ** 31 - 1
const NAMES_SHOWN = 5

/** Names that only this client has. */
const OWN_NAMES: Readonly<Record<AdvisedClient, RegExp>> = {
  Java: /^((key|value)\.serializer|buffer\.memory|max\.(block\.ms|request\.size)|compression\.\w+\.level|partitioner\..*|sasl\.jaas\.config|ssl\.truststore\..*)$/,
  librdkafka:
    /^(queue\.buffering\..*|compression\.(codec|level)|batch\.num\.messages|message\.(max\.bytes|timeout\.ms|send\.max\.retries)|request\.required\.acks|partitioner|sticky\..*|sasl\.(username|password|mechanisms)|ssl\.ca\.location)$/,
}
const READ =
  /^(linger\.ms|queue\.buffering\.max\.ms|batch\.(size|num\.messages)|message\.max\.bytes|compression\.(type|codec|(\w+\.)?level))$/
/** Other names that may change the batches, also those of other clients. */
const UNMODELLED = /linger|batch|compress|partitioner|^transactional.?id$/i
/** A log has these at Java's defaults, which the rules follow. */
const HARMLESS =
  /^partitioner\.(adaptive\..*|availability\..*|(ignore\.keys|rack\.aware)=false|class=.*\.DefaultPartitioner)$/i
/** The defaults of limits that the rules leave out. A lower one can end a batch early, or refuse a record. */
const LIMITS = {
  'buffer.memory': 2 ** 25,
  'max.request.size': 2 ** 20,
  'queue.buffering.max.messages': 100_000,
  'queue.buffering.max.kbytes': 2 ** 20,
} as const

type Options = Pick<BenchOptions, 'producer' | 'profile' | 'partitions' | 'keys'>

/** The range of a codec's levels in each client, and the values that mean its default. */
const LEVELS = {
  Java: {
    gzip: { min: -1, max: 9, usual: [-1, 6] },
    zstd: { min: -131_072, max: 22, usual: [3, 0] },
    lz4: { min: 1, max: 17, usual: [9] },
  },
  librdkafka: {
    gzip: { min: -1, max: 12, usual: [-1, 6] },
    zstd: { min: -1, max: 12, usual: [-1, 0, 3] },
    lz4: { min: -1, max: 12, usual: [-1, 0, 1] },
  },
} as const
/** Lower levels get other sizes from Node than from the clients' libraries. All other levels of lz4 need an encoder that samsa lacks. */
const PREDICTED_LEVEL_MIN = { gzip: 4, zstd: 1, lz4: Number.POSITIVE_INFINITY } as const

/** `files` are those that were read. @throws {CommandError} */
export function presentProducer(
  options: Options,
): Pick<PresentSetup, 'producer'> & { readonly files: readonly string[] } {
  const { producer, profile } = options
  const { clients, files, javaAt } = clientsOf({ ...(producer && { producer }), ...(profile && { profile }) }, READ)
  if (producer === undefined) return { files }
  const { producer: settings, version, unknowns } = clients
  const configs = clientsFor(settings, javaAt).map((client) => configOf(client, settings, version?.value))
  const unread = Object.entries(settings).flatMap(([name, { value }]) => (isUnmodelled(name, value) ? name : []))
  const warnings = [
    // The others are about idempotence, which changes no batch.
    ...unknowns.flatMap(({ reason, questions }) => (questions.includes('lost') ? reason : [])),
    ...(unread.length === 0
      ? []
      : [`Your batches may differ, because samsa does not model ${abridged(unread, NAMES_SHOWN)}.`]),
    ...configs.flatMap((config) => bufferWarning(config, settings, options)),
    ...(isBefore(version?.value, '3.3')
      ? ['Your batches may differ, because Java’s producer spreads records without a key in another way before 3.3.']
      : []),
  ]
  return { producer: { configs, warnings }, files }
}

function isUnmodelled(name: string, value: string): boolean {
  if (value === '' || READ.test(name) || HARMLESS.test(`${name}=${value}`)) return false
  return (
    UNMODELLED.test(name) || Object.entries(LIMITS).some(([limit, usual]) => limit === name && Number(value) < usual)
  )
}

/** Java's producer reserves `batch.size` for each open batch, and sends all batches at once if its buffer has no room for another. */
function bufferWarning(
  { client, batchBytes }: ProducerConfig,
  settings: Settings,
  options: Options,
): readonly string[] {
  const { keys = 0, partitions = usualSettings.partitions } = options
  const open = Math.min(keys, partitions[0]!)
  const bufferBytes = Number(settings['buffer.memory']?.value ?? LIMITS['buffer.memory'])
  return client === 'Java' && open * batchBytes > bufferBytes
    ? [
        `Java’s producer may store more than these bytes, because buffer.memory has no room for a batch.size for each of ${counted(open, 'partition')}. If it is full, batches leave early; lower batch.size, or raise buffer.memory.`,
      ]
    : []
}

/** How the settings were read, before minutes are spent on them. */
export function presentLines({ producer }: PresentSetup): readonly string[] {
  const read = (producer?.configs ?? []).map(
    (config) => `Your settings for ${clientName(config.client)}: ${configLines(config, config).join(' ')}`,
  )
  return [...read, ...(producer?.warnings ?? [])]
}

/** Both clients, if the settings would suit either. */
function clientsFor(settings: Settings, javaAt: string | undefined): readonly AdvisedClient[] {
  const nameOf = (client: AdvisedClient) => Object.keys(settings).find((name) => OWN_NAMES[client].test(name))
  if (javaAt !== undefined) return ['Java']
  const [java, librdkafka] = ADVISED_CLIENTS.map(nameOf)
  if (java !== undefined && librdkafka !== undefined)
    throw wrongUsage(
      `--producer has ${java} of Java's client and ${librdkafka} of librdkafka; remove the one that your client ignores`,
    )
  const named = ADVISED_CLIENTS.filter((client) => nameOf(client) !== undefined)
  return named.length === 0 ? ADVISED_CLIENTS : named
}

function configOf(client: AdvisedClient, settings: Settings, version: string | undefined): ProducerConfig {
  const usual = CLIENT_DEFAULTS[client]
  const ofLibrdkafka = (name: string) => (client === 'librdkafka' ? [name] : [])
  const linger = lastOf(settings, 'linger.ms', ...ofLibrdkafka('queue.buffering.max.ms'))
  const [records, bytes] = ['batch.num.messages', 'message.max.bytes'].map((name) =>
    numberIn(lastOf(settings, ...ofLibrdkafka(name)), 1, INTEGER_MAX),
  )
  return {
    client,
    lingerMs:
      numberIn(linger, 0, LINGER_MS_MAX, client === 'librdkafka') ?? (isBefore(version, '4.0') ? 0 : usual.lingerMs),
    batchBytes: numberIn(lastOf(settings, 'batch.size'), 0, INTEGER_MAX) ?? usual.batchBytes,
    ...codingOf(client, settings, lastOf(settings, 'compression.type', ...ofLibrdkafka('compression.codec'))),
    ...((records ?? bytes) !== undefined && { limits: { records, bytes } }),
  }
}

function codingOf(client: AdvisedClient, settings: Settings, type: Named | undefined): Coding {
  if (type === undefined) return { codec: 'none' }
  const codec = COMPRESSIONS.find((each) => each === type.value.trim().toLowerCase())
  if (codec === undefined) throw invalid(type, `one of ${COMPRESSIONS.join(', ')}`)
  if (codec === 'none' || codec === 'snappy') return { codec }
  const given = lastOf(settings, levelSetting(client, codec))
  const { min, max, usual } = LEVELS[client][codec]
  const level = numberIn(given, min, max)
  if (level === undefined || usual.some((each) => each === level)) return { codec }
  if (level >= PREDICTED_LEVEL_MIN[codec])
    return { codec, level: codec === 'gzip' ? Math.min(level, LEVELS.Java.gzip.max) : level }
  throw refusal(
    given!.at,
    `samsa cannot predict the bytes of ${codec} at this level; add --producer ${given!.name}=${usual[0]} to compare with the default level`,
  )
}

interface Named extends Sourced {
  readonly name: string
}

/** The last of several aliases counts. */
function lastOf(settings: Settings, ...names: readonly string[]): Named | undefined {
  const name = Object.keys(settings).findLast((each) => names.includes(each))
  return name === undefined ? undefined : { name, ...settings[name]! }
}

function numberIn(setting: Named | undefined, min: number, max: number, hasFraction = false): number | undefined {
  if (setting === undefined) return undefined
  const value = Number(setting.value)
  const isNumber = (hasFraction ? /^\d+(\.\d+)?$/ : /^-?\d+$/).test(setting.value.trim())
  if (isNumber && value >= min && value <= max) return value
  throw invalid(setting, `${hasFraction ? 'a number' : 'an integer'} from ${min} to ${max}`)
}

function invalid({ name, value, at }: Named, expected: string) {
  return refusal(
    at,
    isPlaceholder(value) ? `${name} ${PLACEHOLDER}; add --producer ${name}=VALUE` : `${name} must be ${expected}`,
  )
}
