/** The values with which a node starts, as Kafka does, although it does not do all that they ask for. */

import { STANDARD_AUTHORIZER, ZOOKEEPER_AUTHORIZERS } from './authorizer-settings.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { enabledMechanisms, whyNotOffered } from './sasl/listener-sasl.ts'
import type { NodeSasl } from './sasl/node-sasl.ts'

const AUTHORIZER = 'authorizer.class.name'
const PROTOCOLS = 'group.coordinator.rebalance.protocols'

/** The log lines for valid settings. `set` is the text from which they were parsed. */
export function* settingWarnings(
  set: Readonly<Record<string, string>>,
  settings: BrokerSettings,
  sasl: NodeSasl,
): Generator<string> {
  const authorizer = set[AUTHORIZER]?.trim() ?? ''
  if (ZOOKEEPER_AUTHORIZERS.includes(authorizer)) {
    yield `${AUTHORIZER}: ${authorizer} is taken as ${STANDARD_AUTHORIZER}. ACLs in ZooKeeper are not read; create them with kafka-acls.sh --bootstrap-server`
  }
  for (const protocol of settings.isSet(PROTOCOLS) ? settings.value(PROTOCOLS).split(',') : []) {
    if (protocol === 'share')
      yield `${PROTOCOLS}: share is not needed, because the feature share.version enables share groups`
    if (protocol === 'streams') yield `${PROTOCOLS}: streams has no effect, because streams groups are not supported`
  }
  for (const listener of sasl.listeners.keys()) {
    for (const mechanism of enabledMechanisms(settings, listener)) {
      const why = whyNotOffered(settings, listener, mechanism)
      if (why !== undefined) yield `listener ${listener} does not offer ${mechanism}, because ${why}`
    }
  }
}
