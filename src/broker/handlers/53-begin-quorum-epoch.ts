/** BeginQuorumEpoch (key 53), versions 0 and 1: a new leader announces its epoch (KIP-595) and its endpoints (KIP-853). */

import { apis } from '../../protocol/apis.ts'
import { parseBeginEpoch } from '../quorum/raft-wire.ts'
import { withoutTopics } from './needs.ts'
import { askQuorum } from './quorum-answers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'], denied: withoutTopics } as const

export const handleBeginQuorumEpoch = handler(
  apis.beginQuorumEpoch,
  needs,
  (services, { apiVersion }, request, answer) => {
    const { clusterId, voters } = services
    const understood = parseBeginEpoch(request, clusterId)
    if ('request' in understood && understood.request.kind === 'begin-epoch') {
      voters.heardOf(understood.request, voters.addressIn(request.leaderEndpoints))
    }
    askQuorum(services, { apiVersion, understood }, () => ({}), answer)
  },
)
