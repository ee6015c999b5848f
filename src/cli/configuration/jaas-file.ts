/**
 * The JAAS file. Kafka finds it through the Java property `java.security.auth.login.config`, usually in `KAFKA_OPTS`. The command
 * also takes that name as a setting. A broker reads no files outside its directory, so it gets the text instead of the path.
 */

import { fileURLToPath } from 'node:url'
import { secrets } from '../../real/secrets/secrets.ts'
import { parseJaasFile } from '../../wire/sasl/jaas.ts'
import { wrongUsage } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'
import { javaProperty } from './java-options.ts'
import type { GivenSetting, GivenSettings } from './source.ts'

export const JAAS_FILE_SETTING = 'java.security.auth.login.config'

/** Replaces the path of the JAAS file with its text. @throws {CommandError} if it is unreadable or malformed. */
export function withJaasFile(given: GivenSettings, variables: NodeJS.ProcessEnv): GivenSettings {
  const { [JAAS_FILE_SETTING]: file, ...others } = given
  if (file === undefined) return given
  const { path, text } = readJaasFile(file, variables)
  return { ...others, 'internal.sasl.jaas.file': { value: text, at: path } }
}

/** As in Java, `${name}` stands for a system property. @throws {CommandError} if the file is unreadable or malformed. */
export function readJaasFile(file: GivenSetting, variables: NodeJS.ProcessEnv) {
  const written = file.value.trim()
  const path = /^file:\/(?:\/\/|[^/])/.test(written) ? fileURLToPath(written) : written
  const text = readTextFile(path, `it is the JAAS file that ${file.at} names`, { otherwise: 'latin1' }).replace(
    /\$\{([\w.-]+)\}/g,
    (reference, name) => javaProperty(variables, name)?.replace(/["'\\]/g, '\\$&') ?? reference,
  )
  secrets.learn(text)
  const sections = parseJaasFile(text)
  if (typeof sections === 'string') throw wrongUsage(`${path}, ${sections}`)
  return { path, text, sections }
}
