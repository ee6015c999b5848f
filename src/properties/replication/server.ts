/** Passes requests to the real handlers, and does for their responses what a connection does. */

import { handleProduce } from '../../broker/handlers/00-produce.ts'
import { handleFetch } from '../../broker/handlers/01-fetch.ts'
import { handleListOffsets } from '../../broker/handlers/02-list-offsets.ts'
import { handleDeleteRecords } from '../../broker/handlers/21-delete-records.ts'
import { handleOffsetForLeaderEpoch } from '../../broker/handlers/23-offset-for-leader-epoch.ts'
import { handleWriteTxnMarkers } from '../../broker/handlers/27-write-txn-markers.ts'
import type { RequestContext } from '../../broker/handlers/request-context.ts'
import type { Services } from '../../broker/handlers/services.ts'
import { apis } from '../../protocol/apis.ts'
import { areStored, type StoredBytes } from '../../world/stored-bytes.ts'
import { clientOrigin } from '../harness/handlers.ts'
import type { Call, Server } from './network.ts'

const handlers = [
  handleFetch,
  handleProduce,
  handleListOffsets,
  handleDeleteRecords,
  handleOffsetForLeaderEpoch,
  handleWriteTxnMarkers,
]

interface Result {
  records: Uint8Array | StoredBytes
}

export function serverOf(services: Services): Server {
  const { world, observer, buffers } = services
  const handle: Server['handle'] = (call, body, respond) => {
    const { api, version, clientId, correlationId } = call.request
    const traced = { api: api.key, clientId, correlationId, request: { version, body } }
    observer.tell({ type: 'RequestStarted', ...traced })
    const handler = handlers.find((one) => one.api === api)!
    handler.handle(services, contextOf(call), body as never, (response) => {
      // The rest of an event runs even if the process has died in it.
      if (!observer.watching) return
      observer.tell({ type: 'RequestAnswered', ...traced, response: undefined })
      if (typeof response === 'string') return respond()
      const topics = api === apis.fetch ? (response as { responses: { partitions: Result[] }[] }).responses : []
      const results = topics.flatMap(({ partitions }) => partitions)
      readStored(results, (isRead) => {
        respond(isRead ? response : undefined)
        for (const { records } of results) if (!areStored(records)) buffers.give(records)
      })
    })
  }
  return { clock: world.clock, handle }
}

function contextOf(call: Call): RequestContext {
  const { version: apiVersion, clientId } = call.request
  return {
    apiVersion,
    clientId,
    ...clientOrigin,
    session: { ...clientOrigin.session, principal: `User:${clientId}` },
    whenGone: (abandon) => {
      call.abandon = abandon
    },
  }
}

function readStored(results: readonly Result[], done: (isRead: boolean) => void): void {
  const result = results.find(({ records }) => areStored(records))
  if (result === undefined) return done(true)
  const stored = result.records as StoredBytes
  result.records = new Uint8Array(stored.length)
  stored.read(0, result.records, (error) => (error === undefined ? readStored(results, done) : done(false)))
}
