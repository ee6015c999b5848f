/** Reads the files of `samsa registry --https-config` and `--users`. */

import { secureContextOptions } from '../../real/tls/secure-context.ts'
import { printable } from '../../render/printable.ts'
import type { HttpSecurity, StoredPassword } from '../../services/registry/node/http-security.ts'
import { storedPassword } from '../../services/registry/node/http-security.ts'
import { wrongUsage } from '../command-error.ts'
import { ClientProperties } from '../configuration/client/client-properties.ts'
import { tlsOptionsIn } from '../configuration/client/tls-settings.ts'
import { readPropertiesFile } from '../configuration/properties-file.ts'

/** @throws {CommandError} */
export function readHttpSecurity(files: { readonly httpsConfig?: string; readonly users?: string }): HttpSecurity {
  return {
    ...(files.httpsConfig === undefined ? {} : { tls: readHttps(files.httpsConfig) }),
    ...(files.users === undefined ? {} : { passwords: readUsers(files.users) }),
  }
}

/** The file has Kafka's `ssl.*` settings, as that of Confluent's registry does. */
function readHttps(path: string): NonNullable<HttpSecurity['tls']> {
  const file = ClientProperties.read(path)
  const options = tlsOptionsIn(file, 'server')
  const clientAuth = file.take('ssl.client.authentication', 'ssl.client.auth')?.toLowerCase() ?? 'none'
  if (!['none', 'false', 'required', 'true'].includes(clientAuth)) {
    throw wrongUsage(printable(`${path}: client authentication is ${clientAuth}; it can be none or required`))
  }
  file.warnOfMistakes()
  const requestCert = clientAuth === 'required' || clientAuth === 'true'
  return { ...secureContextOptions(options), requestCert, verifiesHostName: options.verifiesHostName !== false }
}

/** Jetty's format, which Confluent's registry uses: `NAME: PASSWORD[,ROLE…]`. Roles are ignored. */
function readUsers(path: string): ReadonlyMap<string, StoredPassword> {
  const entries = Object.entries(readPropertiesFile(path, 'users.properties')).map(([name, { value, at }]) => {
    const password = value.split(',')[0]!.trim()
    const md5 = /^MD5:([0-9a-f]{32})$/i.exec(password)?.[1]
    if (md5 !== undefined) return [name, { algorithm: 'md5', digest: Buffer.from(md5, 'hex') }] as const
    if (password !== '' && !/^(OBF:|CRYPT:|MD5:|MD:|\$\w+\$)/.test(password))
      return [name, storedPassword(password)] as const
    throw wrongUsage(`${at}: expected NAME: PASSWORD, with the password as plain text or as MD5:DIGEST`)
  })
  if (entries.length === 0) throw wrongUsage(`${path} has no users; add a line such as alice: secret`)
  return new Map(entries)
}
