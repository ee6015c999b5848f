/** Releases of Apache Kafka, and the defaults in which their brokers differ from 4.4. Source: `KafkaConfig` of each release. */

/** The release that the simulated broker follows. */
export const SIMULATED_VERSION = '4.4'

/** Each default holds before that release. */
const OLDER_DEFAULTS = [
  ['2.0', 'offsets.retention.minutes', '1440'],
  ['2.3', 'group.max.session.timeout.ms', '300000'],
  ['2.5', 'replica.lag.time.max.ms', '10000'],
  ['3.6', 'transaction.partition.verification.enable', 'false'],
] as const

/** Whether it is like `3.9` or `3.9.1`. Confluent's numbers from 5 to 8 are not Kafka's. */
export function isKafkaVersion(text: unknown): text is string {
  return typeof text === 'string' && /^[0-4]\.(0|[1-9]\d?)(\.\d{1,2}){0,2}$/.test(text)
}

/** Compares the first two numbers. An unknown version is before none. */
export function isBefore(version: string | undefined, release: string): boolean {
  const rank = (text: string): number => 100 * Number(text.split('.')[0]) + Number(text.split('.')[1])
  return version !== undefined && rank(version) < rank(release)
}

/** The release of Kafka in a release of Confluent Platform, such as `3.5` for `7.5.2`. */
export function versionInConfluent(platform: string): string | undefined {
  const [major = 0, minor = Number.NaN] = platform.split('.').map(Number)
  const ofMajor: Readonly<Record<number, string>> = {
    3: minor === 3 ? '0.11' : '0.10',
    4: `1.${minor}`,
    5: `2.${minor}`,
    6: `2.${6 + minor}`,
    7: `3.${minor}`,
    8: `4.${minor}`,
  }
  return Number.isInteger(minor) ? ofMajor[major] : undefined
}

/** The settings that the search reads, and whose default was another in that version. */
export function olderDefaults(version: string | undefined): Readonly<Record<string, string>> {
  return Object.fromEntries(
    OLDER_DEFAULTS.flatMap(([changed, name, value]) => (isBefore(version, changed) ? [[name, value]] : [])),
  )
}

/** The first level of `metadata.version` of each release from 3.0 on. */
const FIRST_LEVELS = [1, 2, 3, 4, 8, 9, 12, 15, 20, 21, 22, 26, 28, 30, 31, 34]

/** The release that has introduced a level of `metadata.version`. The brokers may be newer. */
export function versionOfMetadata(level: number): string | undefined {
  const at = FIRST_LEVELS.findLastIndex((first) => first <= level)
  return at < 0 ? undefined : `${3 + Math.floor(at / 10)}.${at % 10}`
}
