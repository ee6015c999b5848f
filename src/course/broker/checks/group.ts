/** A group that commits rising offsets for one partition, and knows which of them the broker may have. */

import { inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { type Connection, mapReply, type Pending } from '../client/connection.ts'
import { commitOffsets, fetchOffsets, type Place } from '../client/requests.ts'
import { expectFields } from '../mistake.ts'

const why = inBoth(
  'A group’s latest acknowledged commit counts, with its metadata. One without a response may have replaced it.',
  '그룹에서 마지막으로 ack를 받은 커밋이 메타데이터와 함께 유효합니다. 응답을 받지 못한 커밋이 그것을 대신했을 수는 있습니다.',
)

export class Group {
  readonly #name: string
  readonly #place: Place
  /** The metadata of each offset that was sent. */
  readonly #sent = new Map([[-1, '']])
  /** All offsets have the same number of digits, so that a broker's files change in equal steps. */
  #latest = 1_000_000
  #acknowledged = -1

  constructor(name: string, place: Place) {
    this.#name = name
    this.#place = place
  }

  commit(connection: Connection, paddingBytes = 0): Pending<void> {
    const offset = ++this.#latest
    const metadata = `at ${offset}${'.'.repeat(paddingBytes)}`
    this.#sent.set(offset, metadata)
    return mapReply(commitOffsets(connection, this.#name, [{ ...this.#place, offset, metadata }]), ([reply]) => {
      expectFields(reply!, { errorCode: errorCode.NONE }, why)
      this.#acknowledged = offset
    })
  }

  fetch(connection: Connection): Pending<void> {
    const lowest = this.#acknowledged
    return mapReply(fetchOffsets(connection, this.#name, [this.#place]), ([reply]) => {
      const found = reply!.committedOffset
      const committedOffset = found > lowest && this.#sent.has(found) ? found : lowest
      expectFields(
        reply!,
        { errorCode: errorCode.NONE, committedOffset, metadata: this.#sent.get(committedOffset)! },
        why,
      )
    })
  }
}
