/**
 * The settings that Spring Boot gives a producer or a consumer. Code that builds its own factories is not known here; the client's log
 * shows its result. Source: `KafkaProperties` of Spring Boot, and `KafkaMessageListenerContainer` of Spring for Apache Kafka.
 */

import { abridged } from '../../../render/figures.ts'
import { isPlaceholder, merged, type Settings, type Sourced } from '../../../what-if/described/description.ts'
import { type Gap, gap, OF_GROUP } from '../../../what-if/gap.ts'
import { modelledNames } from '../../../what-if/settings/client-settings.ts'
import type { ClientFile } from './client-description.ts'
import { type ClientRole, differingNames, isModelled, OTHER_ROLE } from './java-names.ts'
import { SETTING_NAME } from './plain-files.ts'
import { PLACEHOLDER, refusal } from './refusal.ts'
import { canonical, filledIn, type Key, type Keys, SpringConfiguration, type SpringFile } from './spring-profiles.ts'

type Convert = (value: string) => string

const same: Convert = (value) => value
const inUnits =
  (units: Readonly<Record<string, number>>): Convert =>
  (value) => {
    const [, amount, unit = ''] = /^(?:pt)?(\d+)([a-z]*)$/.exec(value.trim().toLowerCase()) ?? []
    return amount !== undefined && Object.hasOwn(units, unit) ? String(Number(amount) * units[unit]!) : value
  }
const milliseconds = inUnits({ '': 1, ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 })
const bytes = inUnits({ '': 1, b: 1, kb: 2 ** 10, mb: 2 ** 20, gb: 2 ** 30 })
const flag: Convert = (value) => (/^(yes|on|1)$/i.test(value) ? 'true' : /^(no|off|0)$/i.test(value) ? 'false' : value)
const constant: Convert = (value) => value.replace(/^read[-_]?/i, 'read_')

/** The keys below `spring.kafka.producer` and `spring.kafka.consumer` that can change an answer, in canonical form. */
const KEYS: Readonly<Record<ClientRole, Readonly<Record<string, readonly [setting: string, Convert]>>>> = {
  producer: {
    acks: ['acks', same],
    retries: ['retries', same],
    batchsize: ['batch.size', bytes],
    buffermemory: ['buffer.memory', bytes],
    compressiontype: ['compression.type', same],
    transactionidprefix: ['transactional.id', same],
  },
  consumer: {
    autocommitinterval: ['auto.commit.interval.ms', milliseconds],
    autooffsetreset: ['auto.offset.reset', same],
    enableautocommit: ['enable.auto.commit', flag],
    fetchmaxwait: ['fetch.max.wait.ms', milliseconds],
    fetchminsize: ['fetch.min.bytes', bytes],
    groupid: ['group.id', same],
    heartbeatinterval: ['heartbeat.interval.ms', milliseconds],
    isolationlevel: ['isolation.level', constant],
    maxpollrecords: ['max.poll.records', same],
    maxpollinterval: ['max.poll.interval.ms', milliseconds],
  },
}
const OF_PRODUCER = /^(partitioner\.|max\.(request\.size|block\.ms)|buffer\.memory)/
const GIVE_LOG = 'give the log in which the client prints its "Config values" at its start'
const NAMES_SHOWN = 5

/** @throws {CommandError} if the settings depend on a profile that is not known */
export function springClient(
  role: ClientRole,
  file: SpringFile,
  wanted: readonly string[] | undefined,
  mattering?: RegExp,
): ClientFile {
  const configuration = new SpringConfiguration(file)
  const { profiles, chosen, named, files } = configuration
  const listed = abridged([...new Set(['default', ...profiles])], 2 * NAMES_SHOWN)
  const unknown = wanted?.find((profile) => profile !== 'default' && !profiles.includes(profile))
  if (unknown !== undefined) throw refusal(file.path, `there is no profile ${unknown}; give one of ${listed}`)
  const isStated = chosen !== undefined && !isPlaceholder(chosen.value)
  const stated = isStated ? chosen.value.split(/\s*,\s*/) : undefined
  const active = wanted ?? (named === undefined || stated?.includes(named) ? stated : [named])
  const readWith = (some: readonly string[]) => clientOf(role, configuration.keysWith(some), file.path)
  const all = [[], ...profiles.map((profile) => [profile])].map(readWith)
  const client = active === undefined ? (all.find(({ hasKafka }) => hasKafka) ?? all[0]!) : readWith(active)
  const differences = all
    .filter(({ hasKafka }) => hasKafka)
    .flatMap((other) => differingNames(role, client.compared, other.compared, mattering))
  const names = abridged([...new Set(differences)], NAMES_SHOWN)
  if (active === undefined && names !== '')
    throw refusal(file.path, `the profiles differ in ${names} of the ${role}; choose among ${listed} with --profile`)
  if (client.refusal !== undefined) throw client.refusal
  const choice = `The profile ${active?.join()} is used, as ${chosen?.at} says. Others differ in ${names} of the ${role}; --profile chooses one.`
  const caveats = [...(wanted === undefined && named === undefined && names !== '' ? [choice] : []), ...client.caveats]
  const otherAt = (active === undefined ? [[], ...profiles.map((profile) => [profile])] : [active])
    .map((some) => firstPlaceOf(OTHER_ROLE[role], configuration.keysWith(some), file.path))
    .find((at) => at !== undefined)
  const { settings, unknowns } = client
  return { settings, unknowns, caveats, javaAt: file.path, files, otherAt, isOfSpring: true }
}

/** Where the keys give this client something other than Spring's defaults that can change an answer. */
function firstPlaceOf(role: ClientRole, given: ReturnType<SpringConfiguration['keysWith']>, path: string) {
  const { compared, unknowns } = clientOf(role, { ...given, unread: [] }, path)
  const usual = clientOf(role, { ...given, keys: new Map(), unread: [] }, path).compared
  const [name] = differingNames(role, compared, usual)
  if (name !== undefined) return compared[name]!.at
  return unknowns.length > 0 ? path : undefined
}

function clientOf(role: ClientRole, { keys, unread }: ReturnType<SpringConfiguration['keysWith']>, path: string) {
  const hasKafka = [...keys.keys()].some((name) => name.startsWith('spring.kafka.'))
  const used = new Set<Key>()
  const caveats: string[] = []
  const read = (key: Key, name: string, convert: Convert): readonly [string, Sourced] => {
    used.add(key)
    const value = filledIn(key.value, keys)
    const variable = /\$\{([\w.-]+):/.exec(key.value)?.[1]
    if (variable !== undefined && !keys.has(canonical(variable)) && isModelled(role, name))
      caveats.push(
        `${name} has the default of its placeholder (${key.at}). If ${variable} is set where it runs, add --${role} ${name}=VALUE.`,
      )
    return [name, { value: convert(value), at: key.at }]
  }
  const mapAt = (prefix: string) =>
    [...keys].flatMap(([name, key]) => {
      const setting = key.name.replace(/^.*?\.properties\.?/i, '').replace(/[[\]"']/g, '')
      return name.startsWith(`${prefix}.properties.`) && SETTING_NAME.test(setting) ? [read(key, setting, same)] : []
    })
  const own = Object.entries(KEYS[role]).flatMap(([name, [setting, convert]]) => {
    const key = keys.get(`spring.kafka.${role}.${name}`)
    return key === undefined || filledIn(key.value, keys) === '' ? [] : [read(key, setting, convert)]
  })
  const common = mapAt('spring.kafka').filter(([name]) => !isOnlyForOther(role, name))
  const ofSpring = (value: string) => ({ value, at: `Spring's default (${path})` })
  const settings = merged(
    // The listener's container commits itself, unless the client is asked to.
    role === 'consumer' ? { 'enable.auto.commit': ofSpring('false') } : {},
    Object.fromEntries(common),
    // Spring's own key has a default, which wins over the common properties.
    role === 'consumer' && common.some(([name]) => name === 'isolation.level')
      ? { 'isolation.level': ofSpring('read_uncommitted') }
      : {},
    Object.fromEntries(own),
    Object.fromEntries(mapAt(`spring.kafka.${role}`)),
  )
  const listener = role === 'consumer' ? listenerOf(keys, settings) : { caveats: [], unknowns: [], mode: {} }
  const reach = role === 'consumer' ? OF_GROUP : {}
  const imports = unread.map((at) =>
    gap(`Not read: the settings that ${at} fetches or imports, which may replace these.`, reach),
  )
  return {
    hasKafka,
    refusal: refusalOf(role, keys, hasKafka, path),
    settings,
    compared: merged(settings, listener.mode),
    caveats: [...caveats, ...listener.caveats],
    unknowns: [...strayKeys(role, keys, used), ...listener.unknowns, ...imports],
  }
}

/** The common properties go to both clients, and each ignores the other's. */
function isOnlyForOther(role: ClientRole, name: string): boolean {
  if (isModelled(role, name)) return false
  return role === 'producer' ? isModelled('consumer', name) : isModelled('producer', name) || OF_PRODUCER.test(name)
}

function refusalOf(role: ClientRole, keys: Keys, hasKafka: boolean, path: string) {
  const starting = (start: RegExp) => [...keys].find(([name]) => start.test(name))?.[1]
  const binder = starting(/^spring\.cloud\.stream\./)
  const streams = starting(role === 'producer' ? /^spring\.kafka\.producer\./ : /^spring\.kafka\.(consumer|listener)\./)
    ? undefined
    : starting(/^spring\.kafka\.streams\./)
  if (binder !== undefined)
    return refusal(binder.at, `Spring Cloud Stream gives its clients other settings; ${GIVE_LOG}`)
  if (streams !== undefined) return refusal(streams.at, `Kafka Streams gives its clients other settings; ${GIVE_LOG}`)
  if (hasKafka) return undefined
  return refusal(
    path,
    `it has no key below spring.kafka, and only the code knows what others mean; ${GIVE_LOG}, or KEY=VALUE`,
  )
}

/** Keys that are named like a setting of the client, but that Spring does not pass on. The code may. */
function strayKeys(role: ClientRole, keys: Keys, used: ReadonlySet<Key>): readonly Gap[] {
  const bare = (name: string) =>
    canonical(name)
      .replaceAll('.', '')
      .replace(/config$/, '')
      .replace(/ms$/, '')
  const endings = [...modelledNames('java', role), 'idempotence', 'ack', 'offset.reset', 'auto.commit'].map(bare)
  const other = OTHER_ROLE[role]
  const strays = [...keys].filter(([name, key]) => {
    const isOfOthers = new RegExp(
      `^spring\\.kafka\\.(${other}|admin|streams|retry|listener|properties)\\.|\\.${other}s?\\.`,
    ).test(name)
    const tails = name.split('.').map((_, at, words) => bare(words.slice(at).join('.')))
    const isReferred = [...used].some(({ value }) => canonical(value).includes(`\${${name}`))
    return (
      !used.has(key) &&
      !isOfOthers &&
      !isReferred &&
      key.value !== '' &&
      (name.includes('kafka') || name.startsWith(`${role}.`)) &&
      tails.some((tail) => endings.includes(tail))
    )
  })
  const names = abridged(
    strays.map(([, { name, at }]) => `${name} (${at})`),
    NAMES_SHOWN,
  )
  const reason = `Not read: ${names}. Spring does not give such keys to the ${role}; if the code does, give the client's log.`
  return strays.length === 0 ? [] : [gap(reason, role === 'consumer' ? OF_GROUP : {})]
}

/** The search commits after the records of each poll, as the mode `batch` does. */
function listenerOf(keys: Keys, settings: Settings) {
  const key = keys.get('spring.kafka.listener.ackmode')
  const written = filledIn(key?.value ?? '', keys)
  const mode = canonical(written).trim() || 'batch'
  const isOwn = settings['enable.auto.commit']!.value.toLowerCase() === 'false'
  const at = `spring.kafka.listener.ack-mode (${key?.at})`
  const async = keys.get('spring.kafka.listener.asyncacks')
  const idle = keys.get('spring.kafka.listener.idlebetweenpolls')
  const caveats = [
    ...(mode.startsWith('manual')
      ? [`With ${at}, the answers assume that the listener acknowledges each record after its work.`]
      : []),
    ...(isOwn && /^(record|manualimmediate)$/.test(mode)
      ? [`The search commits after each poll. With ${at}, fewer records are handled twice.`]
      : []),
  ]
  const why = isPlaceholder(written) ? PLACEHOLDER : 'commits at other times than the search'
  const isKnown = /^(batch|record|manual(immediate)?)$/.test(mode)
  const unknowns = [
    ...(isOwn && !isKnown ? [gap(`Not modelled: ${at}, which ${why}.`, OF_GROUP)] : []),
    ...(!isOwn && mode.startsWith('manual')
      ? [gap(`Not modelled: ${at} with automatic commits, which Spring refuses.`, OF_GROUP)]
      : []),
    ...(async !== undefined && flag(async.value) !== 'false'
      ? [gap(`Not modelled: acknowledgements out of order (${async.at}).`, OF_GROUP)]
      : []),
    ...(idle !== undefined && !/^(0[a-z]*)?$/i.test(filledIn(idle.value, keys).trim())
      ? [gap(`Not modelled: the listener's sleep between polls (${idle.at}).`, OF_GROUP)]
      : []),
  ]
  return { caveats, unknowns, mode: { 'ack-mode': { value: mode, at } } }
}
