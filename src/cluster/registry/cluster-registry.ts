/** The schema registry of an in-process cluster. It is the one that `samsa registry` runs, and keeps its schemas in `_schemas`. */

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import type { Client } from '../../client/client.ts'
import { packageVersion } from '../../real/package-version.ts'
import { loadFormats } from '../../services/registry/node/formats/load-formats.ts'
import { withTimeLimit } from '../../services/registry/node/formats/time-limit.ts'
import { httpForward } from '../../services/registry/node/http-forward.ts'
import { type HttpSecurity, storedPassword } from '../../services/registry/node/http-security.ts'
import { registryServer } from '../../services/registry/node/http-server.ts'
import { Registry } from '../../services/registry/registry.ts'
import { refusal } from '../../services/registry/requests/answers.ts'
import type { World } from '../../world/world.ts'
import { checkFields } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import type { ClusterRegistry, RegistryOptions } from '../cluster-view.ts'
import type { ClusterSecurity } from '../security/cluster-security.ts'
import { checkUsers } from '../security/security-options.ts'

export interface RegistryParts {
  readonly world: World
  readonly client: Client
  readonly clusterId: string
  readonly security: ClusterSecurity
  /** Aborted when the cluster closes. The server then stops, and a start in progress fails. */
  readonly closing: AbortSignal
  readonly log: (level: 'info' | 'warn' | 'error', message: string) => void
}

const HOST = '127.0.0.1'

/** Resolves when the registry serves requests. @throws {ClusterError} */
export async function startRegistry(
  given: RegistryOptions,
  { security, world, client, clusterId, closing, log }: RegistryParts,
): Promise<ClusterRegistry> {
  const http = httpSecurityOf(given, security)
  let running: Registry | undefined
  const server = registryServer(
    async (request) => running?.handle(request) ?? refusal('noWriter', 'the registry is starting; try again'),
    (message) => log('error', message),
    http,
  )
  const stop = (): void => {
    server.close()
    server.closeAllConnections()
    void running?.close()
  }
  const closed = once(closing, 'abort').then(stop)
  const formats = await loadFormats()
  await once(server.listen(0, HOST), 'listening')
  const { port } = server.address() as AddressInfo
  const identity = { kafkaClusterId: clusterId, version: packageVersion() }
  const options = { formats, forward: httpForward(http), timeLimit: withTimeLimit, log, identity }
  const started = await Promise.race([
    closed,
    Registry.start(world, client, { ...options, address: { host: HOST, port } }),
  ])
  if (started?.kind === 'ok') running = started.value
  if (running !== undefined && !closing.aborted) {
    return given.tls === true
      ? { url: `https://${HOST}:${port}`, ca: security.server.ca }
      : { url: `http://${HOST}:${port}` }
  }
  stop()
  const why = started?.kind === 'failed' && !closing.aborted ? started.message : 'the cluster was closed'
  throw new ClusterError(`the schema registry could not be started: ${why}`)
}

/** @throws {ClusterError} */
function httpSecurityOf(options: RegistryOptions, security: ClusterSecurity): HttpSecurity {
  checkFields(options, 'the options object of registry', { tls: 'true or false', users: 'anything' })
  const { tls, users } = options
  if (users !== undefined) checkUsers(users)
  const passwords = users && new Map(Object.entries(users).map(([name, password]) => [name, storedPassword(password)]))
  return { ...(tls === true && { tls: security.server }), ...(passwords && { passwords }) }
}
