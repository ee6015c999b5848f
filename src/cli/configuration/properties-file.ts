/** Reads a properties file in any encoding that common editors and shells write. */

import { basename } from 'node:path'
import { PropertiesError, type Property, parseProperties } from '../../project/properties.ts'
import { isSecretName } from '../../real/secrets/secret-names.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { wrongUsage } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'
import type { GivenSettings } from './source.ts'
import { warnOfLostBackslashes } from './value-hints.ts'

/**
 * Returns the settings of the file. If a name occurs more than once, the last line wins. `inJavaSyntax` converts the text
 * of another dialect. @throws {CommandError}
 */
export function readPropertiesFile(
  path: string,
  example = 'server.properties',
  inJavaSyntax = (text: string) => text,
): GivenSettings {
  // Java reads these files as ISO-8859-1.
  const text = readTextFile(path, `give the path of a file such as ${example}`, { otherwise: 'latin1' })
  return propertiesIn(basename(path), inJavaSyntax(text))
}

/** The same for the text of the file `name`. @throws {CommandError} */
export function propertiesIn(name: string, text: string): GivenSettings {
  try {
    const properties = parseProperties(text)
    learnSecretsOf(properties)
    const settings = Object.fromEntries(
      properties.map(({ name: key, value, line }) => [key, { value, at: `${name}, line ${line}` }]),
    )
    warnOfLostBackslashes(settings)
    return settings
  } catch (error) {
    if (error instanceof PropertiesError) throw wrongUsage(`${name}, line ${error.line}: ${error.message}`)
    throw error
  }
}

/** A password or a key that is continued without a backslash becomes the name of a property, which messages would quote. */
export function learnSecretsOf(properties: readonly Property[]): void {
  let mayBeSecret = properties.length === 1
  for (const { name, value } of properties) {
    const isStray: boolean = mayBeSecret && /^=*$/.test(value) && !/^[a-z]+(\.[a-z\d]+)+$/.test(name)
    if (isStray) secrets.add(name)
    secrets.learnSettings({ [name]: value })
    mayBeSecret = isStray || isSecretName(name) || name.endsWith('jaas.config')
  }
}
