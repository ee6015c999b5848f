/** EndQuorumEpoch (key 54), versions 0 and 1: a leader resigns and names its preferred successors (KIP-595). */

import { apis } from '../../protocol/apis.ts'
import { parseEndEpoch } from '../quorum/raft-wire.ts'
import { withoutTopics } from './needs.ts'
import { askQuorum } from './quorum-answers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'], denied: withoutTopics } as const

export const handleEndQuorumEpoch = handler(apis.endQuorumEpoch, needs, (services, { apiVersion }, request, answer) => {
  askQuorum(services, { apiVersion, understood: parseEndEpoch(request, services.clusterId) }, () => ({}), answer)
})
