/** The effect of WriteTxnMarkers. `atomicity.ts` checks that a marker has a cause, and `refused-writes.ts` that a refusal has one. */

import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { checkEach, guarantee } from '../invariant.ts'

interface Appended {
  readonly replica: Replica
  readonly offset: number
  readonly atUs: number
}

/** The state has the markers that the process has appended as a leader, by partition, producer, epoch and result. */
export const acknowledgedMarkers = guarantee<Map<string, Appended[]>>('S12 acknowledged markers are committed', {
  statement:
    'WriteTxnMarkers succeeds for a partition only after the marker that it asks for is committed there, whether a coordinator or an operator has sent it.',
  source: 'KIP-98; KIP-664',
  scope: 'process',
  initial: () => new Map(),
  BatchAppended(appended, { replica, batch: { header, bytes } }, { nowUs }) {
    if (!header.isControl || !header.isTransactional || replica.role !== 'leader') return
    const key = [replica.name, header.producerId, header.producerEpoch, readEndTxnMarker(bytes, 0)?.isAborted].join()
    appended.set(key, [...(appended.get(key) ?? []), { replica, offset: header.baseOffset, atUs: nowUs }])
  },
  WriteTxnMarkersResponse: (appended, { request, body }) =>
    checkEach(body.markers, ({ producerId, topics }) => {
      const markers = request.body.markers.filter((one) => one.producerId === producerId)
      return checkEach(topics, ({ name, partitions }) =>
        checkEach(partitions, ({ partitionIndex, errorCode: code }) => {
          // If several markers of a producer name the partition, the result is that of the last.
          const marker = markers.findLast((one) =>
            one.topics.some((topic) => topic.name === name && topic.partitionIndexes.includes(partitionIndex)),
          )
          if (code !== errorCode.NONE || marker === undefined) return undefined
          const partition = `${name}-${partitionIndex}`
          const key = [partition, producerId, marker.producerEpoch, !marker.transactionResult].join()
          const own = appended.get(key)?.filter(({ atUs }) => atUs >= request.atUs) ?? []
          if (own.some(({ replica, offset }) => offset < (replica.log?.endOffset ?? Infinity))) return true
          const what = `the ${marker.transactionResult ? 'commit' : 'abort'} marker of ${producerOf(marker)}`
          const why = own.length === 0 ? 'has not appended it' : 'it is not committed'
          return { message: `${partition} acknowledged ${what}, but ${why}`, partition }
        }),
      )
    }),
})
