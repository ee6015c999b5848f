/** The clients, the settings and the credentials of `samsa bench --client`, from its options. */

import { rootCertificates } from 'node:tls'
import { clientSettings } from '../../bench/clients/client-points.ts'
import { clientProgram } from '../../bench/clients/client-programs.ts'
import type { ClientBenchmarkOptions } from '../../bench/clients/run-client-benchmark.ts'
import type { Credentials } from '../../cluster/security/client-config.ts'
import { secureContextOptions } from '../../real/tls/secure-context.ts'
import { printable } from '../../render/printable.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { wrongUsage } from '../command-error.ts'
import { sayLogLine } from '../process/log-lines.ts'
import type { BenchOptions } from './options.ts'
import { sweepChoice } from './sweep-choice.ts'

/** @throws {CommandError} with every client that is missing */
export function clientChoice(
  options: BenchOptions,
): Required<Pick<ClientBenchmarkOptions, 'programs' | 'settings' | 'payload' | 'credentials'>> {
  const { client = [], kafkaHome = process.env['KAFKA_HOME'], partitions = [], recordBytes = [] } = options
  if (partitions.length > 1 || recordBytes.length > 1) {
    throw wrongUsage('with --client, --partitions and --record-bytes take one number')
  }
  const found = client.map((name) => clientProgram(name, kafkaHome))
  const problems = found.flatMap((each) => ('problem' in each ? printable(each.problem) : []))
  if (problems.length > 0) throw wrongUsage(problems.join('\n'))
  if (options.clientId !== undefined)
    sayLogLine('warn', 'ignoring client.id in the producers of --client, which send their default ids')
  // Linger times also affect the rate, so they stay in the sweep without latency.
  const { settings, payload } = sweepChoice(
    { ...options, latency: true },
    clientSettings(client.length, options.quick === true),
  )
  return {
    programs: found.flatMap((each) => ('problem' in each ? [] : each)),
    settings: options.latency ? settings : { ...settings, loadMs: 0 },
    payload,
    credentials: credentialsOf(options.security ?? {}),
  }
}

/** Key stores become PEM text, which every client reads. */
function credentialsOf({ tls, sasl }: ClientSecurity): Credentials {
  if (sasl?.mechanism === 'OAUTHBEARER') {
    throw wrongUsage('--client does not support OAUTHBEARER; use PLAIN, SCRAM or a client certificate')
  }
  if (tls === undefined) return sasl ? { sasl } : {}
  if (tls.verifiesHostName === false || tls.verifiesCertificate === false) {
    throw wrongUsage(
      "--client always verifies the broker's certificate and host name; remove the setting that turns this off",
    )
  }
  const { ca = rootCertificates, cert, key } = secureContextOptions(tls, 'client')
  const pem = (parts: unknown): string => [parts].flat().join('\n')
  return { tls: { ca: pem(ca), ...(key && { cert: pem(cert), key: pem(key) }) }, ...(sasl && { sasl }) }
}
