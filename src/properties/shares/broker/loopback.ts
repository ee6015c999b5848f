/** The broker reaches itself as it would another broker, so a request may still arrive after its timeout. */

import type { BrokerChannel } from '../../../broker/membership/broker-channel.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Encodable } from '../../../protocol/schema.ts'
import type { StandInBroker } from '../../coordinator/stand-in-broker.ts'
import { NODE } from '../../coordinator/stand-in-partition.ts'

export function loopbackOf(broker: StandInBroker): Pick<BrokerChannel, 'request' | 'close'> {
  const { clock, tasks, requests } = broker
  const request: BrokerChannel['request'] = (_, api, body, timeoutMs, done) => {
    const fail = () => end(undefined)
    const timer = clock.setTimer(timeoutMs * 1000, fail)
    let hasEnded = false
    const end: typeof done = (response) => {
      if (hasEnded) return
      hasEnded = true
      timer.cancel()
      done(response)
    }
    const respond: typeof done = (response) =>
      tasks.start({ kind: 'response', of: `to ${api.name}`, finish: () => end(response), fail })
    const finish = () =>
      api.key === apis.listOffsets.key
        ? respond(endsOf(broker, body as never) as never)
        : requests.send(api, body, { clientId: `node-${NODE}` }, (response) => respond(response))
    tasks.start({ kind: 'request', of: api.name, finish, fail })
  }
  return { request, close: () => undefined }
}

function endsOf(broker: StandInBroker, { topics }: Encodable<typeof apis.listOffsets.request>) {
  const endOf = (name: string, partitionIndex: number) => {
    const found = broker.partitions.led(name, partitionIndex)
    return typeof found === 'number'
      ? { partitionIndex, errorCode: found, offset: -1 }
      : { partitionIndex, errorCode: errorCode.NONE, offset: found.highWatermark }
  }
  return {
    topics: topics.map(({ name, partitions }) => ({
      partitions: partitions.map((one) => endOf(name, one.partitionIndex)),
    })),
  }
}
