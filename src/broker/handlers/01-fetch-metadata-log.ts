/**
 * Fetch (key 1), versions 4 to 18, on a controller listener: voters and observers replicate the metadata log (KIP-595).
 * The response is sent at once if there is anything new; otherwise when there is, or when the wait time ends. Other
 * partitions and versions below 12 are refused. Not supported: fetch sessions.
 */

import { apis } from '../../protocol/apis.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { FetchRequest } from '../../protocol/messages/01-fetch.ts'
import { fetchResponse, parseFetch } from '../quorum/raft-wire.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

/** The longest time that a fetch waits, in ms, whatever it asks for. */
const WAIT_MAX_MS = 5_000
/** Earlier versions cannot carry the leader, a diverging epoch or a snapshot id. */
const QUORUM_FIELDS_SINCE = 12
const TOPIC_IDS_SINCE = 13

const needs = {
  required: ['Cluster:ClusterAction'],
  denied: ({ errorCode: code }: Denial, request: FetchRequest, apiVersion: number) =>
    apiVersion < TOPIC_IDS_SINCE
      ? errorAnswer(apis.fetch, apiVersion, request, code)
      : { errorCode: code, responses: [] },
} as const

export const handleFetchMetadataLog = handler(apis.fetch, needs, (services, { apiVersion }, request, answer) => {
  const { quorum, clusterId, voters } = services
  if (apiVersion < QUORUM_FIELDS_SINCE) return answer({ errorCode: errorCode.UNSUPPORTED_VERSION, responses: [] })
  const understood = parseFetch(request, apiVersion, clusterId)
  if ('error' in understood) return answer({ errorCode: understood.error, responses: [] })
  const waitMs = Math.max(0, Math.min(request.maxWaitMs, WAIT_MAX_MS))
  quorum.handle(understood.request, waitMs, (answered) => {
    answer(fetchResponse(answered, apiVersion >= 16 ? voters.nodeEndpoints(answered.leaderId) : undefined))
  })
})
