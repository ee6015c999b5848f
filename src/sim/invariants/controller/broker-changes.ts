import { apis } from '../../../protocol/apis.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { RecordOf } from '../../model/metadata/cluster-state.ts'
import { protocolRule } from '../invariant.ts'
import { type Decision, described } from './partition-changes.ts'

export const brokerChanges = protocolRule('S21 brokers are fenced and unfenced for a reason', {
  statement:
    'A registration changes only on request or when its session has expired. A broker that leaves keeps no leadership, and no place in an ISR that others can hold.',
  source: 'KIP-631; KIP-841',
  on: {
    ControllerDecided: (_, decision) => {
      let isChecked: true | undefined
      for (const record of decision.records) {
        if (!('brokerId' in record) || record.type === 'ProducerIdsRecord') continue
        const problem = causeProblem(decision, record) ?? departureProblem(decision, record.brokerId)
        if (problem !== undefined) return `controller ${decision.node} ${problem}`
        isChecked = true
      }
      return isChecked
    },
  },
})

function causeProblem(decision: Decision, record: MetadataRecord & { readonly brokerId: number }): string | undefined {
  const { term, before } = decision
  const id = record.brokerId
  if (record.type === 'RegisterBrokerRecord') return registrationProblem(decision, record)
  if (record.type !== 'BrokerRegistrationChangeRecord') {
    const isRequested = term.pending(apis.unregisterBroker).some(({ body }) => body.brokerId === id)
    return isRequested ? undefined : `unregisters broker ${id} without a request`
  }
  const heartbeats = term.heartbeats(before, id)
  if (record.fenced < 0) {
    const isDue = heartbeats.some(
      (each) => !each.wantFence && !each.wantShutDown && each.currentMetadataOffset >= each.brokerEpoch,
    )
    return isDue ? undefined : `unfences broker ${id}, which has not asked for that after applying its registration`
  }
  if (heartbeats.some(({ wantShutDown }) => wantShutDown)) return undefined
  if (record.fenced === 0) return `shuts down broker ${id}, which has not asked for that`
  const isStopping = before.brokers.get(id)?.isShuttingDown === true && heartbeats.length > 0
  if (
    isStopping ||
    before.brokers.get(id)?.isFenced ||
    term.mayHaveExpired(id) ||
    heartbeats.some(({ wantFence }) => wantFence)
  )
    return undefined
  return `fences broker ${id}, although its session of ${term.sessionUs / 1000} ms has not expired`
}

function registrationProblem(
  { term, before, offset }: Decision,
  record: RecordOf<'RegisterBrokerRecord'>,
): string | undefined {
  const { brokerId: id, incarnationId, brokerEpoch, fenced, inControlledShutdown } = record
  const [registers, old] = [`registers broker ${id}`, before.brokers.get(id)]
  const request = term
    .pending(apis.brokerRegistration)
    .find(({ body }) => body.brokerId === id && body.incarnationId === incarnationId)
  if (request === undefined || request.body.rack !== record.rack) return `${registers} without such a request`
  if (old?.incarnationId === incarnationId) {
    const isKept =
      brokerEpoch === old.brokerEpoch && fenced === old.isFenced && inControlledShutdown === old.isShuttingDown
    return isKept ? undefined : `${registers} again for the same process, and changes its epoch or its state`
  }
  if (brokerEpoch !== offset) return `${registers} at offset ${offset} with epoch ${brokerEpoch}`
  if (!fenced || inControlledShutdown) return `${registers}, which does not start fenced`
  const [then, now] = [request.sessions.get(id), term.sessions.get(id)]
  const isAlive = now !== undefined && then?.brokerEpoch === now.brokerEpoch && then.metadataOffset >= 0
  if (!isAlive || term.node.mayHaveWaited(then.contactUs, term.sessionUs)) return undefined
  return `${registers} for a new process, although the session of the old one has not expired`
}

/** Without an ELR, the last member of an ISR stays in it. It may also have stayed there before the ELR was enabled. */
function departureProblem({ before, after }: Decision, id: number): string | undefined {
  if (after.isActive(id)) return undefined
  const wasOut = !before.isActive(id) && before.brokers.get(id)?.brokerEpoch === after.brokers.get(id)?.brokerEpoch
  for (const partition of after.partitions.values()) {
    const { leader, isr } = partition
    if (!isr.includes(id) || (leader < 0 && isr.length === 1 && (wasOut || !before.tracksEligibleLeaders))) continue
    return `takes broker ${id} out of service, but leaves ${after.nameOf(partition)} as ${described(partition)}`
  }
  return undefined
}
