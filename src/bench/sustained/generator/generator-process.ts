/** The process of a sustained run's generator. It exits with its parent, and leaves Ctrl-C to the parent. */

import { createRealWorld } from '../../../real/world.ts'
import { messageOf } from '../../../world/message-of.ts'
import type { Recording } from '../recording.ts'
import type { GeneratorRequest, GeneratorResponse } from './messages.ts'
import { OpenLoop } from './open-loop.ts'

const world = createRealWorld({
  directory: 'memory',
  onHalt: (reason) => {
    throw reason
  },
})

let loop: OpenLoop | undefined
let recording: Recording | undefined
let isStopped = false

process.on('SIGINT', () => undefined)
process.on('disconnect', () => process.exit())
process.on('message', (request: GeneratorRequest) => {
  if (request.kind === 'stop') isStopped = true
  else
    respond(request)
      .catch((error) => ({ failure: messageOf(error) }))
      .then((response) => process.send?.(response))
})

async function respond(request: GeneratorRequest): Promise<GeneratorResponse> {
  switch (request.kind) {
    case 'prepare':
      loop = new OpenLoop(world, request.job, () => isStopped)
      await loop.prepare()
      return {}
    case 'measure':
      recording = await loop!.measure(request.originMs)
      return { recording }
    case 'check':
      return { recording: await loop!.check(recording!) }
    default:
      await loop?.close()
      loop = undefined
      return {}
  }
}
