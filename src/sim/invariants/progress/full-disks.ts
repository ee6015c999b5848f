import { newestSnapshotBytesOn } from '../../facts/log-files.ts'
import type { Resource } from '../../loop/disturbance.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { checkEach, guarantee } from '../invariant.ts'
import { Waits } from './waits.ts'

/** Other bounds do not run while a disk is full. */
const ALL_BUT_SPACE: readonly Resource[] = ['process', 'disk', 'clock']

/** For the report of the full disk, a follower's last second in the ISR, and the change. A lost request adds its timeout. */
const HAND_OVER_US = 3_000_000

/** `isFull` says whether the broker refuses records. */
export const writableWithRoom = guarantee('L1 a partition is writable while enough replicas have room', {
  statement:
    'If min.insync.replicas of the ISR have free disk space, a broker that refuses records soon neither leads the partition nor holds back its acknowledgements.',
  source: 'KIP-112; docs/internals/decisions/0018-room-in-reserve.md',
  scope: 'process',
  initial: () => ({ waits: new Waits(ALL_BUT_SPACE), isFull: false }),
  DiskFilled: (state) => void Object.assign(state, { isFull: true }),
  DiskHasRoom: (state) => void Object.assign(state, { isFull: false }),
  NodeTick({ waits, isFull }, fact, model) {
    const term = isFull ? model.voters.map((id) => model.controllers.termAt(id)).find(Boolean) : undefined
    if (term === undefined) return undefined
    const node = model.node(fact.node)
    const allowedUs = HAND_OVER_US + node.setting('internal.controller.attempt.timeout.ms') * 1000
    return checkEach(model.metadata.partitions, ([key, state]) => {
      const withRoom = state.isr.filter((id) => !model.node(id).wasFullSince(model.nowUs))
      if (!state.replicas.includes(node.id) || withRoom.length < (model.logs.get(key)?.minInSync ?? 1)) return undefined
      const obstacle = obstacleOf(model, node, key, state)
      if (obstacle === undefined) return true
      const lacksRoom = (id: number): boolean => lacksRoomForMetadata(model.node(id), term.node)
      const isStuck =
        lacksRoom(term.node.id) ||
        2 * model.voters.filter(lacksRoom).length >= model.voters.length ||
        [node.id, state.leader].some((id) => lacksRoom(id) && !isInformed(model, model.node(id), term.node, key))
      const situation = [key, listed(withRoom), term.startedUs, isStuck].join('/')
      const sinceUs = model.nowUs - waits.measure(model, node, situation)
      if (!node.isOverdue(sinceUs, allowedUs, [...model.voters, ...state.isr], ALL_BUT_SPACE)) return undefined
      if (model.isExcused('a full disk that stops a partition', isStuck)) return undefined
      const partition = model.metadata.nameOf(state)
      const although = `its in-sync replicas with room are ${listed(withRoom)}`
      return { message: `it has a full disk and still ${obstacle} ${partition}, although ${although}`, partition }
    })
  },
})

/** Whether the node cannot store what it must fetch next from the active controller: a batch, or a snapshot if that is deleted. */
function lacksRoomForMetadata(node: Node, controller: Node): boolean {
  const { endOffset } = node.metadataLog
  const source = controller.metadataLog
  const nextBytes =
    endOffset < source.startOffset
      ? newestSnapshotBytesOn(controller.disk())
      : (source.batchAt(endOffset)?.header.sizeBytes ?? 0)
  return node.lacksRoomFor(nextBytes)
}

/** Whether the node's metadata has the partition's current state, and the election of the active controller. */
function isInformed({ metadata, metadataHistory }: Model, { imageEnd }: Node, controller: Node, key: string): boolean {
  const epochAt = (offset: number) => controller.metadataLog.batchAt(offset)?.header.leaderEpoch
  return (
    metadataHistory.at(imageEnd).partitions.get(key)?.partitionEpoch === metadata.partitions.get(key)!.partitionEpoch &&
    epochAt(imageEnd - 1) === epochAt(controller.metadataLog.endOffset - 1)
  )
}

function obstacleOf({ logs }: Model, { id }: Node, key: string, { leader, isr }: CommittedPartition) {
  if (leader === id) return 'leads'
  const endAt = (node: number): number => logs.get(key)?.replicaAt(node)?.endOffset ?? 0
  return leader >= 0 && isr.includes(id) && endAt(id) < endAt(leader) ? 'holds back' : undefined
}
