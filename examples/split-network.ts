/**
 * A network partition isolates the leader. The other brokers elect a new one, and the old leader does not know that.
 * What it acknowledges with acks=1 is lost when the network heals, because only acks=all waits for the other replicas.
 *
 * It prints:
 *     another broker leads: true
 *     acks=1 at the old leader: acknowledged
 *     acks=all at the new one: acknowledged
 *     after it is healed: all
 */

import { setTimeout as pause } from 'node:timers/promises'
import { type ClusterBroker, startCluster } from 'samsa'

// A broker is fenced after one second without a heartbeat. Kafka's default is nine seconds.
const settings = { 'broker.session.timeout.ms': '1000', 'broker.heartbeat.interval.ms': '200' }
await using cluster = await startCluster({ brokers: 3, topics: ['orders'], settings })

const old = await cluster.leaderOf('orders', 0)
const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== old.id)
cluster.partition([old.id], others)

/** The partition in the newest metadata, which the majority has. */
const partition = async () => (await cluster.topics())[0]!.partitions[0]!
while (!others.includes((await partition()).leader)) await pause(50)
const leader = await cluster.leaderOf('orders', 0)
console.log(`another broker leads: ${leader !== old}`)

// Clients reach both sides. Each of these gets its metadata from one broker.
const send = async ({ address }: ClusterBroker, acks: 1 | 'all') => {
  const producer = cluster.client({ bootstrap: [address] }).producer({ acks })
  return (await producer.send({ topic: 'orders', value: new TextEncoder().encode(String(acks)) })).kind
}
console.log(`acks=1 at the old leader: ${await send(old, 1)}`)
console.log(`acks=all at the new one: ${await send(leader, 'all')}`)

cluster.heal()
while ((await partition()).isr.length < 3) await pause(50)
const records = await cluster.records('orders')
console.log(`after it is healed: ${records.map(({ value }) => new TextDecoder().decode(value!)).join(', ')}`)
