/**
 * The variables by which Apache's and Confluent's images find their key stores. `KAFKA_SSL_KEYSTORE_FILENAME` names a store
 * in `/etc/kafka/secrets`, and `KAFKA_SSL_KEYSTORE_CREDENTIALS` a file there that contains its password. An absolute path
 * is taken as it is, for a machine that has no such directory.
 */

import { resolve } from 'node:path'
import type { ReportProblem } from '../../broker/config/setting.ts'
import { CommandError } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'
import type { GivenSetting, GivenSettings } from './source.ts'

const SECRETS = '/etc/kafka/secrets'

/** The setting that each variable stands for. */
export const SECRET_VARIABLES: Readonly<Record<string, string>> = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
}

export function readImageSecrets(
  variables: Readonly<Record<string, string | undefined>>,
  report: ReportProblem,
): GivenSettings {
  const settings: Record<string, GivenSetting> = {}
  for (const [at, setting] of Object.entries(SECRET_VARIABLES)) {
    const file = variables[at]?.trim()
    if (!file) continue
    const path = resolve(SECRETS, file)
    try {
      const isPassword = setting.endsWith('.password')
      settings[setting] = { at, value: isPassword ? readTextFile(path, 'it must contain the password').trim() : path }
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      report({ kind: 'invalid', message: `${at}: ${error.message}` })
    }
  }
  return settings
}
