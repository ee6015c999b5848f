/**
 * Common settings that Kafka 4.4 ignores: those of earlier versions and of plugins. samsa ignores them too, with a log
 * line, so that one file works for both.
 */

/** Names, or prefixes that end in `*`, with the reason why they have no effect. */
const foreignSettings: readonly { readonly names: readonly string[]; readonly because: string }[] = [
  {
    names: ['host.name', 'port', 'advertised.host.name', 'advertised.port'],
    because: 'Kafka 3.0 replaced them with listeners and advertised.listeners',
  },
  {
    names: [
      ...['zookeeper.*', 'inter.broker.protocol.version', 'control.plane.listener.name', 'password.encoder.*'],
      ...['log.message.format.version', 'log.message.downconversion.enable', 'log.message.timestamp.difference.max.ms'],
      ...['broker.id.generation.enable', 'reserved.broker.max.id', 'offsets.commit.required.acks'],
      ...['controlled.shutdown.max.retries', 'controlled.shutdown.retry.backoff.ms', 'group.coordinator.new.enable'],
      ...['quota.producer.default', 'quota.consumer.default', 'eligible.leader.replicas.enable'],
    ],
    because: 'Kafka 4.4 ignores them too',
  },
  {
    names: ['confluent.*', 'cruise.control.*', 'rsm.config.*', 'rlmm.config.*', 'client.quota.callback.*'],
    because: 'they are for plugins, and none is loaded',
  },
]

/** Returns the reason why the broker ignores this setting, or undefined if it is not in the table. */
export function whyForeign(name: string): string | undefined {
  const isMeant = (known: string): boolean =>
    known.endsWith('*') ? name.startsWith(known.slice(0, -1)) : name === known
  return foreignSettings.find(({ names }) => names.some(isMeant))?.because
}
