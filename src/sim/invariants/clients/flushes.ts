import type { Client } from '../../model/clients/client.ts'
import type { PendingSend } from '../../model/clients/producer.ts'
import { guarantee } from '../invariant.ts'

interface Flushes {
  started: number
  ended: number
  /** When the last one ended. */
  endedUs: number
  /** How many flushes had started before each send. */
  readonly before: WeakMap<PendingSend['record'], number>
}

export const flushes = guarantee<WeakMap<Client, Flushes>>('S51 a flush waits for earlier sends', {
  statement: 'A flush ends when all earlier sends have ended, and does not wait for later ones.',
  source: 'KIP-8',
  initial: () => new WeakMap(),
  on: {
    ProducerOpened: (all, { client }) =>
      void all.set(client, { started: 0, ended: 0, endedUs: -1, before: new WeakMap() }),
    FlushStarted: (all, { client }) => void all.get(client)!.started++,
    FlushEnded(all, { client }) {
      const own = all.get(client)!
      own.ended++
      own.endedUs = client.nowUs
    },
    SendStarted(all, { client, record }) {
      const { before, started } = all.get(client)!
      before.set(record, started)
    },
    // A later record that shares a batch with an earlier one is waited for, even if the batch is split.
    BatchEncoded(all, { client, records }) {
      const { before } = all.get(client)!
      for (const record of records) before.set(record, before.get(records[0]!)!)
    },
    SendEnded(all, { client, record }) {
      const { before, ended, endedUs } = all.get(client)!
      // A flush may be reported just before the last of its sends.
      return (
        ended <= before.get(record)! ||
        endedUs === client.nowUs ||
        `a flush of ${client.name} ended before an earlier send`
      )
    },
    ClientTick(all, { client }) {
      const sends = client.producer?.sends
      if (sends === undefined || sends.size === 0) return
      const { before, ended } = all.get(client)!
      for (const record of sends.keys()) if (ended >= before.get(record)!) return true
      return `a flush of ${client.name} waits for a later send`
    },
  },
})
