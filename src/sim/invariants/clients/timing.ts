/** The time bounds of clients. Only the time counts in which the client's own process runs. */

import type { Client } from '../../model/clients/client.ts'
import type { PendingSend } from '../../model/clients/producer.ts'
import { checkEach, guarantee, innerCheck, type Outcome } from '../invariant.ts'
import { firstViolation } from '../responses/codes.ts'

/** Clients round timeouts up to whole milliseconds. Their timers are otherwise exact. */
export const ROUNDING_MS = 5

export function elapsedMs({ nowUs }: Client, sinceUs: number): number {
  return (nowUs - sinceUs) / 1000
}

export const callsEndInTime = guarantee('L10 client calls end in time', {
  statement:
    'Every send, poll and other call of a client ends within its timeout, whatever happens to the cluster. Closing a producer ends its sends.',
  source: 'KIP-91 (delivery.timeout.ms), KIP-266 (default.api.timeout.ms)',
  SendEnded: (_, { client, record }) => checkSend(client, client.producer!.sends.get(record)),
  ClientTick(_, { client }) {
    const { name, calls, producer, consumer, member, isClosed, eventUs } = client
    if (isClosed && producer?.sends.size && client.ranForMs(eventUs) > 0)
      return `${name} is closed, but has a pending send`
    // A member's poll may have to finish a rewind first.
    const poll = consumer?.poll ?? (calls.size > 0 ? undefined : member?.poll)
    return firstViolation(
      checkEach(calls.values(), (call) => checkEnd(client, `${call.api.name} call`, call.startedUs, call.timeoutMs)),
      checkSend(client, producer?.sends.values().next().value),
      poll && checkEnd(client, 'poll', poll.startedUs, poll.maxWaitMs),
    )
  },
})

function checkSend(client: Client, send: PendingSend | undefined): Outcome {
  const timeoutMs = client.producer?.settings[send?.placedUs === undefined ? 'maxBlockMs' : 'deliveryTimeoutMs']
  return send && checkEnd(client, `send to ${send.topic}`, send.placedUs ?? send.startedUs, timeoutMs!)
}

function checkEnd(client: Client, what: string, sinceUs: number, timeoutMs: number): Outcome {
  const ms = client.ranForMs(sinceUs)
  if (ms <= timeoutMs + ROUNDING_MS) return true
  return `a ${what} of ${client.name} has taken ${ms} ms, but its timeout is ${timeoutMs} ms`
}

export const clientsKeepTrying = innerCheck('L10 clients keep trying', {
  statement:
    'A client that has a pending send, poll or call waits for a broker, or pauses for no longer than its backoff.',
  source: 'KIP-580 (retry.backoff.max.ms)',
  ClientTick(_, { client }) {
    const { name, settings, calls, producer, consumer, isBusy } = client
    if (isBusy) return
    const check = (what: string, sinceUs: number, lingerMs = 0): Outcome => {
      const ms = client.ranForMs(sinceUs, client.activeUs)
      const allowedMs = Math.max(settings.retryBackoffMaxMs, lingerMs)
      return ms <= allowedMs + ROUNDING_MS || `${name} has a pending ${what}, but has sent nothing for ${ms} ms`
    }
    const [call] = calls.values()
    if (call !== undefined) return check(`${call.api.name} call`, call.startedUs)
    const [send] = producer?.sends.values() ?? []
    // A producer that gives up a batch may then have to back off for the next.
    if (producer && send)
      return check(`send to ${send.topic}`, Math.max(producer.failedUs, send.startedUs), producer.settings.lingerMs)
    if (client.outcomesOwed > 0) return check('outcome', client.eventUs)
    return consumer?.poll && consumer.assignment.size > 0 ? check('poll', consumer.waitingSinceUs) : undefined
  },
})
