/** One incarnation of a registry instance in a simulated run. */

import { coreFormats } from '../../../services/registry/formats/table.ts'
import { Registry } from '../../../services/registry/registry.ts'
import { answer } from '../../../services/registry/requests/answers.ts'
import { promised } from '../../../world/promises.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { addressOf, send, serve } from './transport.ts'

/** A request with this method stands for SIGTERM. */
export const STOP = 'STOP'

/** Resolves when the instance has stopped, or has failed to start. */
export async function runInstance(node: Machine, context: ProgramContext): Promise<void> {
  const { world } = node
  const { settings } = context.planned
  const address = addressOf(node.name)
  const started = await Registry.start(world, node.client(), {
    address,
    formats: coreFormats,
    rules: context.rules.registry,
    ...(settings['groups'] === 'separate' ? { group: node.name } : {}),
    sessionTimeoutMs: Number(settings['sessionTimeoutMs']),
    changeTimeoutMs: Number(settings['changeTimeoutMs']),
    log: (_, message) => node.log(message),
    forward: (to, request, timeoutMs) => {
      context.covered('registry: a change is forwarded')
      return send(world, to, request, timeoutMs)
    },
  })
  if (started.kind === 'failed') return node.log(`does not start: ${started.message}`)
  const registry = started.value
  await promised<void>(world.promises, (stop) => {
    serve(world, address, async (request) => {
      if (request.method !== STOP) return registry.handle(request)
      stop(undefined, undefined)
      return answer({})
    }).catch(stop as (error: Error) => void)
  })
  node.log('stops')
  await registry.close()
}
