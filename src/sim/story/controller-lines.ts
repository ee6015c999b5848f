/** Describes the active controller's responses. `metadata-lines.ts` describes the changes that it commits. */

import { apiByKey, apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { outcomeOf } from '../../protocol/response-outcome.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { exchangeOf } from '../model/controller/controllers.ts'
import type { FactOf } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'

type Responded = FactOf<'ControllerResponded'>

export const controllerLines: Narration = {
  ControllerRequestAnswered: heartbeatLine,
  ControllerResponded(fact) {
    const { request, response } = fact
    if (request.api === apis.brokerHeartbeat.key) return undefined
    const what = `responds as the controller to ${apiByKey(request.api)?.name}: ${outcomeOf(response)}`
    return (
      isrLines(fact) ??
      registrationLine(fact) ?? { what, ...(request.api === apis.describeQuorum.key && { kind: 'routine' }) }
    )
  },
}

function isrLines(fact: Responded): readonly Line[] | undefined {
  const exchange = exchangeOf(fact, apis.alterPartition)
  if (exchange?.answer.errorCode !== errorCode.NONE) return undefined
  const { asked, answer } = exchange
  const before = fact.states[0]!
  return asked.topics.flatMap(({ topicId, partitions }, topicAt) =>
    partitions.map(({ partitionIndex, partitionEpoch }, at): Line => {
      const partition = `${before.topics.get(topicId) ?? topicId}-${partitionIndex}`
      const code = answer.topics[topicAt]?.partitions[at]?.errorCode ?? errorCode.NONE
      const [from, to] = [before, fact.states.at(-1)!].map(
        (state) => state.partition(topicId, partitionIndex)?.partitionEpoch ?? 'unknown',
      )
      const request = `the ISR that broker ${asked.brokerId} requested for ${partition} in partition epoch ${partitionEpoch}`
      const decision = code === errorCode.NONE ? `accepts ${request}` : `refuses ${request} with ${errorName(code)}`
      return { what: `${decision} (the partition epoch was ${from}, and is now ${to})`, kind: 'decision', partition }
    }),
  )
}

/** Most heartbeats have no line. */
function heartbeatLine(fact: FactOf<'ControllerRequestAnswered'>, { metadata }: Model): Line | undefined {
  if (fact.api !== apis.brokerHeartbeat.key) return undefined
  const { brokerId, brokerEpoch, wantShutDown } = fact.request as Decoded<typeof apis.brokerHeartbeat.request>
  const { errorCode: code, shouldShutDown } = fact.response as Decoded<typeof apis.brokerHeartbeat.response>
  const heartbeat = `the heartbeat of broker ${brokerId} with epoch ${brokerEpoch}`
  if (code !== errorCode.NONE) return { what: `refuses ${heartbeat}: ${errorName(code)}` }
  if (metadata.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
    return { what: `accepts ${heartbeat}, which is not its registered epoch`, kind: 'decision' }
  return wantShutDown && shouldShutDown ? { what: `allows broker ${brokerId} to shut down` } : undefined
}

function registrationLine(fact: Responded): Line | undefined {
  const exchange = exchangeOf(fact, apis.brokerRegistration)
  if (exchange === undefined) return undefined
  const { brokerId, previousBrokerEpoch } = exchange.asked
  const stop = previousBrokerEpoch < 0 ? 'no clean shutdown' : `a clean shutdown in epoch ${previousBrokerEpoch}`
  return {
    what: `responds to the registration of broker ${brokerId}, which reports ${stop}: ${outcomeOf(fact.response)}`,
  }
}
