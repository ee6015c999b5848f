/** UpdateRaftVoter (key 82), version 0: a voter reports its listeners and its levels of `kraft.version` (KIP-853). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { updateVoter } from '../controller/voter-changes.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'] } as const

export const handleUpdateRaftVoter = handler(apis.updateRaftVoter, needs, (services, _context, request, answer) => {
  const { controller, voters, quorum } = services
  updateVoter(controller, voters, request, (refusal) => {
    const { leaderId, epoch: leaderEpoch } = quorum.leader
    const { host = '', port = 0 } = voters.addressOf(leaderId) ?? {}
    answer({ errorCode: refusal?.errorCode ?? errorCode.NONE, currentLeader: { leaderId, leaderEpoch, host, port } })
  })
})
