/** Changes a broker's log levels and some of its settings that cannot cost the workload a record, rightly and wrongly. */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { configure } from './administration/topics.ts'
import type { Inspection } from './inspection.ts'

/** Invariants read the lines of other loggers, and warnings explain a failure, so both stay on. */
const loggers = ['kafka.log', 'kafka.log.LogCleaner', 'kafka.log.UnifiedLog']
const levels = ['WARN', 'DEBUG', 'TRACE']

const settings: readonly (readonly [name: string, value: string])[] = [
  ['listener.name.spare.ssl.keystore.password', 'hunter2'],
  ['listener.name.spare.ssl.keystore.type', 'PEM'],
  ['ssl.keystore.type', 'PEM'],
  ['ssl.client.auth', 'required'],
  ['listener.name.plaintext.ssl.client.auth', 'required'],
  ['max.connections', '0'],
  ['log.retention.hours', '1'],
  ['plugin.password', 'hunter2'],
  ['replica.alter.log.dirs.io.max.bytes.per.second', '1000'],
  ['num.io.threads', '12'],
]

export async function configureNode(at: Inspection): Promise<void> {
  const { dice } = at
  const node = at.broker()
  const operation = () => dice.mostly<number>(CONFIG_OPERATION.set, [CONFIG_OPERATION.delete])
  const ofLoggers = { resourceType: CONFIG_RESOURCE.brokerLogger, resourceName: String(node) }
  const configs = dice.several(2, () => ({
    name: dice.mostly(dice.pick(loggers), ['no.such.logger'], 10),
    value: dice.mostly(dice.pick(levels), ['LOUD'], 10),
    configOperation: dice.mostly(operation(), [CONFIG_OPERATION.append], 10),
  }))
  const request = { resources: [{ ...ofLoggers, configs }], validateOnly: dice.oneIn(3) }
  await at.send(apis.incrementalAlterConfigs, () => request, node)
  await at.send(apis.describeConfigs, () => ({ resources: [{ ...ofLoggers, configurationKeys: null }] }), node)
  const own = { resourceType: CONFIG_RESOURCE.broker, resourceName: String(node) }
  const threads = dice.pick(['0', '3', '4', '16', '17', '32'])
  await configure(at, own, { name: 'num.io.threads', value: threads, configOperation: operation() }, node)
  const [name, value] = dice.pick(settings)
  await configure(
    at,
    dice.mostly(own, [{ ...own, resourceName: '' }]),
    { name, value, configOperation: operation() },
    node,
  )
}
