import type { Client } from '../../model/clients/client.ts'
import type { PendingSend } from '../../model/clients/producer.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'
import { firstViolation } from '../responses/codes.ts'
import { ROUNDING_MS } from './timing.ts'

export const callsEndInTime = guarantee('L10 client calls end in time', {
  statement: 'Every send, poll and other call of a client ends within its timeout, whatever happens to the cluster.',
  source: 'KIP-91 (delivery.timeout.ms), KIP-266 (default.api.timeout.ms)',
  on: {
    SendEnded: (_, { client, record }) => checkSend(client, client.producer!.sends.get(record)),
    ClientTick(_, { client }) {
      const { calls, producer, consumer, member } = client
      const poll = consumer?.poll ?? member?.poll
      // A member's poll may have to finish a rewind first.
      const pollSinceUs = member !== undefined && calls.size > 0 ? client.nowUs : poll?.startedUs
      return firstViolation(
        checkEach(calls.values(), ({ api, startedUs, timeoutMs }) =>
          check(client, `${api.name} call`, startedUs, timeoutMs),
        ),
        checkSend(client, producer?.sends.values().next().value),
        poll && check(client, 'poll', pollSinceUs!, poll.maxWaitMs),
      )
    },
  },
})

function checkSend(client: Client, send: PendingSend | undefined): Outcome {
  if (send === undefined) return
  const { maxBlockMs, deliveryTimeoutMs } = client.producer!.settings
  const { topic, startedUs, placedUs } = send
  return check(
    client,
    `send to ${topic}`,
    placedUs ?? startedUs,
    placedUs === undefined ? maxBlockMs : deliveryTimeoutMs,
  )
}

function check(client: Client, what: string, sinceUs: number, timeoutMs: number): Outcome {
  const ms = client.ranForMs(sinceUs)
  return (
    ms <= timeoutMs + ROUNDING_MS ||
    `a ${what} of ${client.name} has taken ${ms} ms, but its timeout is ${timeoutMs} ms`
  )
}
