/** BeginQuorumEpoch (key 53), versions 0 and 1: a new leader announces its epoch (KIP-595). Its endpoints are ignored. */

import { apis } from '../../protocol/apis.ts'
import { parseBeginEpoch } from '../quorum/raft-wire.ts'
import { withoutTopics } from './needs.ts'
import { askQuorum } from './quorum-answers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'], denied: withoutTopics } as const

export const handleBeginQuorumEpoch = handler(apis.beginQuorumEpoch, needs, (services, _context, request, answer) => {
  askQuorum(services, parseBeginEpoch(request, services.clusterId), () => ({}), answer)
})
