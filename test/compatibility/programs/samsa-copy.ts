/** `BOOTSTRAP NAME`: the copier of tools/soak/exactly-once/copiers.ts, with samsa's client. */

import { writeSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { hostsAndPorts } from '../../../src/cli/option-values.ts'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'

const [bootstrap, name] = process.argv.slice(2) as [string, string]
const world = createRealWorld({ directory: 'memory', onHalt: () => process.exit(1) })
const client = new Client(world, { bootstrap: hostsAndPorts(bootstrap), clientId: name })
const producer = client.transactionalProducer({ transactionalId: name, transactionTimeoutMs: 30_000 })
const key = Buffer.from(name)

const initialised = await producer.init()
if (initialised.kind === 'failed') throw new Error(initialised.message)
const member = client.groupConsumer({
  groupId: name,
  topics: ['numbers'],
  isolationLevel: 'read_committed',
  sessionTimeoutMs: 6000,
  heartbeatIntervalMs: 1000,
})
for (;;) {
  const polled = await member.poll(1000)
  if (polled.kind === 'failed') throw new Error(polled.message)
  if (polled.kind !== 'records' || polled.records.length === 0) continue
  const outcome = await producer.transaction(async (transaction) => {
    for (const { partition, value } of polled.records) {
      for (const step of [0, 1])
        void transaction.send({ topic: 'copies', partition: (partition + step) % 3, key, value })
    }
    await transaction.sendOffsets(member.positions(), member.groupMetadata)
    await producer.flush()
    writeSync(1, 'open\n')
    await pause(200)
  })
  writeSync(1, outcome.kind === 'ok' ? 'committed\n' : `aborting: ${outcome.message}\n`)
  if (outcome.kind === 'ok') continue
  const rewound = outcome.recovery === 'close' ? outcome : await member.rewind()
  if (rewound.kind === 'failed') throw new Error(rewound.message)
}
