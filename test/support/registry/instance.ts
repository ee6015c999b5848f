/** Registry instances in this process, on a real cluster. They forward by direct calls. */

import { onTestFinished } from 'vitest'
import { Client } from '../../../src/client/client.ts'
import { hostOrEndpoint } from '../../../src/cluster/endpoint.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { coreFormats } from '../../../src/services/registry/formats/table.ts'
import { Registry } from '../../../src/services/registry/registry.ts'
import type { RegistryOptions } from '../../../src/services/registry/settings.ts'

export interface Brokers {
  readonly bootstrap: readonly string[]
}

/** By the port that they advertise. */
const instances: (Registry | undefined)[] = []

/** A client that is closed with the test. */
export function connect({ bootstrap }: Brokers) {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: bootstrap.map((each) => hostOrEndpoint(each)!), clientId: 'registry' })
  onTestFinished(() => {
    client.close()
    world.close()
  })
  return { world, client }
}

export function instanceOptions(): RegistryOptions {
  return {
    formats: coreFormats,
    address: { host: 'instance', port: instances.push(undefined) - 1 },
    forward: async ({ port }, request) => ({ kind: 'ok', value: await instances[port]!.handle(request) }),
  }
}

/** `troubles` collects the instance's warnings. */
export async function startInstance(brokers: Brokers, options: Partial<RegistryOptions> = {}) {
  const { world, client } = connect(brokers)
  const troubles: string[] = []
  const usual = instanceOptions()
  const log = (level: string, message: string): void => void (level === 'warn' && troubles.push(message))
  const outcome = await Registry.start(world, client, { ...usual, log, ...options })
  if (outcome.kind === 'failed') throw new Error(outcome.message)
  const registry = outcome.value
  instances[usual.address.port] = registry
  const ask = async (method: string, path: string, body?: unknown) =>
    (await registry.handle({ method, path: path.split('/'), query: new Map(), body })).body
  return { registry, ask, troubles }
}

export const registration = (schema: unknown) => ({ schema: JSON.stringify(schema) })
