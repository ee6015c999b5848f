/**
 * The JAAS file. Kafka finds it through the Java property `java.security.auth.login.config`, usually in `KAFKA_OPTS`. The command
 * also takes that name as a setting. A broker reads no files outside its directory, so it gets the text instead of the path.
 */

import { fileURLToPath } from 'node:url'
import { parseJaasFile } from '../../wire/sasl/jaas.ts'
import { wrongUsage } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'
import type { GivenSettings } from './source.ts'

export const JAAS_FILE_SETTING = 'java.security.auth.login.config'

/** The path in options for the JVM, if they have one. A second `=` is Java's way to ignore other JAAS files. */
export function jaasFileIn(javaOptions: string): string | undefined {
  const match = [
    ...javaOptions.matchAll(/-Djava\.security\.auth\.login\.config==?(?:"([^"]+)"|'([^']+)'|([^\s"']+))/g),
  ].at(-1)
  return match?.[1] ?? match?.[2] ?? match?.[3]
}

/** Replaces the path of the JAAS file with its text. @throws {CommandError} if it is unreadable or malformed. */
export function withJaasFile(given: GivenSettings): GivenSettings {
  const { [JAAS_FILE_SETTING]: file, ...others } = given
  if (file === undefined) return given
  const written = file.value.trim()
  const path = /^file:\/(?:\/\/|[^/])/.test(written) ? fileURLToPath(written) : written
  const text = readTextFile(path, `it is the JAAS file that ${file.at} names`, { otherwise: 'latin1' })
  const sections = parseJaasFile(text)
  if (typeof sections === 'string') throw wrongUsage(`${path}, ${sections}`)
  return { ...others, 'internal.sasl.jaas.file': { value: text, at: path } }
}
