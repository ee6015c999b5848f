/** The unchanged schema registry as an app, and the call with which other apps reach it. */

import { Client } from '../../../client/client.ts'
import { coreFormats } from '../../../services/registry/formats/table.ts'
import { Registry } from '../../../services/registry/registry.ts'
import type { Answer } from '../../../services/registry/requests/answers.ts'
import { addressOf, serve as listen, send } from '../../../sim/programs/registry/transport.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { COMPATIBILITY } from '../../scenes/app-settings.ts'
import { clientOptionsOf, type Surroundings } from '../surroundings.ts'
import type { App } from './app.ts'

const TIMEOUT_MS = 3000
export const RETRY_MS = 500
/** With one replica, only a flush keeps a power loss from freeing a schema's id for another schema. */
const SCHEMAS = { name: '_schemas', numPartitions: 1, configs: { 'cleanup.policy': 'compact', 'flush.messages': '1' } }

export function registryApp({ name }: SceneApp, around: Surroundings): App {
  const address = addressOf(name)

  /** Returns undefined if the cluster is not available. */
  async function start(world: World, client: Client): Promise<Registry | undefined> {
    await client.createTopics([SCHEMAS])
    const started = await Registry.start(world, client, {
      address,
      formats: coreFormats,
      sessionTimeoutMs: TIMEOUT_MS,
      forward: (to, request, timeoutMs) => send(world, to, request, timeoutMs),
    })
    if (started.kind === 'failed') return undefined
    const body = { compatibility: around.settingsOf(name)[COMPATIBILITY] }
    const { status } = await started.value.handle({ method: 'PUT', path: ['config'], query: [], body })
    if (status === 200) return started.value
    await started.value.close()
    return undefined
  }

  return {
    async main({ world, serve }) {
      const client = new Client(world, clientOptionsOf(name, around))
      for (; ; await sleep(world, RETRY_MS)) {
        const registry = await start(world, client)
        if (registry === undefined) continue
        listen(world, address, (request) => registry.handle(request)).catch(around.fail)
        await serve()
        return registry.close()
      }
    },
  }
}

/** A GET, or a POST if there is a body. Returns undefined if the scene's registry does not respond in time. */
export async function callRegistry(
  world: World,
  { scene }: Surroundings,
  path: readonly string[],
  body?: object,
): Promise<Answer | undefined> {
  const { name } = scene.apps!.find(({ role }) => role === 'registry')!
  const request = { method: body === undefined ? 'GET' : 'POST', path, query: [], body }
  const outcome = await send(world, addressOf(name), request, TIMEOUT_MS)
  return outcome.kind === 'ok' ? outcome.value : undefined
}
