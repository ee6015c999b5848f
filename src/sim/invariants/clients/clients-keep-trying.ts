import type { Client } from '../../model/clients/client.ts'
import { innerCheck, type Outcome } from '../invariant.ts'
import { ROUNDING_MS } from './timing.ts'

export const clientsKeepTrying = innerCheck('L10 clients keep trying', {
  statement:
    'A client that has a pending send, poll or call waits for a broker, or pauses for no longer than its backoff.',
  source: 'KIP-580 (retry.backoff.max.ms)',
  on: {
    ClientTick(_, { client }) {
      const { calls, producer, consumer, isBusy } = client
      if (isBusy) return
      const [call] = calls.values()
      if (call !== undefined) return check(client, `${call.api.name} call`, call.startedUs)
      const [send] = producer?.sends.values() ?? []
      // A producer that gives up a batch may then have to back off for the next.
      if (producer && send)
        return check(
          client,
          `send to ${send.topic}`,
          Math.max(producer.failedUs, send.startedUs),
          producer.settings.lingerMs,
        )
      return consumer?.poll && consumer.assignment.size > 0 ? check(client, 'poll', consumer.waitingSinceUs) : undefined
    },
  },
})

function check(client: Client, what: string, sinceUs: number, lingerMs = 0): Outcome {
  const ms = client.ranForMs(sinceUs, client.activeUs)
  const allowedMs = Math.max(client.settings.retryBackoffMaxMs, lingerMs)
  return ms <= allowedMs + ROUNDING_MS || `${client.name} has a pending ${what}, but has sent nothing for ${ms} ms`
}
