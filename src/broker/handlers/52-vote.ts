/**
 * Vote (key 52), versions 0 to 2: a voter requests a vote or a pre-vote (KIP-595, KIP-996). The response is sent once
 * the vote is durable.
 */

import { apis } from '../../protocol/apis.ts'
import { parseVote } from '../quorum/raft-wire.ts'
import { withoutTopics } from './needs.ts'
import { askQuorum } from './quorum-answers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'], denied: withoutTopics } as const

export const handleVote = handler(apis.vote, needs, (services, { apiVersion }, request, answer) => {
  const understood = parseVote(request, services.clusterId)
  askQuorum(services, { apiVersion, understood }, ({ granted }) => ({ voteGranted: granted === true }), answer)
})
