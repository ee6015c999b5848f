/**
 * The module `librdkafka.js` of node-rdkafka and of Confluent's client, which would load their native binding. Everything else in
 * those packages runs as it is.
 */

import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import util from 'node:util'
import { IN_REAL_TIME, type Sandbox, withoutSandbox } from '../sandbox/sandbox.ts'
import { AdminClient } from './admin-client.ts'
import { KafkaConsumer } from './consumer/kafka-consumer.ts'
import { Dispatcher } from './dispatcher.ts'
import { errorText } from './errors.ts'
import type { Binding } from './handle.ts'
import { OFFSET } from './partition-lists.ts'
import { Producer } from './producer/producer.ts'
import { FEATURES, Properties } from './properties.ts'
import type { Package } from './settings.ts'

interface Installed {
  readonly name: string
  readonly version: string
  readonly librdkafka: string
  readonly properties: Properties
  /** The methods of the binding that the package's JavaScript calls. */
  readonly methods: readonly string[]
}

const versions: Readonly<Record<string, RegExp>> = {
  'node-rdkafka': /^v?[23]\./,
  '@confluentinc/kafka-javascript': /^v?[01]\./,
}

const CONFIGURATION = 'deps/librdkafka/CONFIGURATION.md'

/** Every login succeeds, so these methods have nothing to do. */
const OF_LOGINS = /^set(Token|SaslCredentials|OAuthBearerToken(Failure)?)$/

const byFolder = new Map<string, Installed | undefined>()

/** Returns the exports of the stand-in, or undefined if the file is another one. Forks of the packages are refused. */
export function bindingAt(path: string, sandbox: Sandbox): object | undefined {
  if (basename(path) !== 'librdkafka.js') return undefined
  const installed = byFolder.getOrInsertComputed(dirname(path), () => withoutSandbox(() => installedIn(dirname(path))))
  if (installed === undefined) return undefined
  const { name, version, librdkafka, properties, methods } = installed
  if (versions[name]?.test(version) !== true) sandbox.refuse(`version ${version} of ${name}`, IN_REAL_TIME)
  if (properties.isEmpty) sandbox.refuse(`${name} without its file ${CONFIGURATION}`, 'install the whole package')
  // Version 2 calls it for every error, and Node 23 has removed it.
  if (name === 'node-rdkafka' && !Object.hasOwn(util, 'isError')) Reflect.set(util, 'isError', util.types.isNativeError)
  const binding: Binding = {
    source: name as Package,
    properties,
    sandbox,
    dispatcher: new Dispatcher(sandbox),
    clientsCreated: 0,
  }
  const classes = Object.entries({ Producer, KafkaConsumer, AdminClient }).map(([className, Base]) => {
    class Bound extends (Base as new (binding: Binding, ...args: never[]) => object) {
      constructor(...args: never[]) {
        super(binding, ...args)
      }
    }
    for (const method of methods.filter((each) => !(each in Base.prototype))) {
      const refuse = () => sandbox.refuse(`${className}.${method} of ${name}`, IN_REAL_TIME)
      Reflect.set(Bound.prototype, method, OF_LOGINS.test(method) ? () => undefined : refuse)
    }
    return [className, Bound]
  })
  const constants = Object.entries(OFFSET).map(([key, value]) => [`RdKafka::Topic::OFFSET_${key}`, value])
  return {
    ...Object.fromEntries(classes),
    topic: { 'RdKafka::Topic::PARTITION_UA': -1, ...Object.fromEntries(constants) },
    err2str: errorText,
    features: () => FEATURES,
    librdkafkaVersion: librdkafka,
  }
}

function installedIn(folder: string): Installed | undefined {
  const textOf = (file: string) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '{}')
  const { name, version, librdkafka } = JSON.parse(textOf('package.json'))
  if (librdkafka === undefined) return undefined
  const code = ['client', 'producer', 'kafka-consumer', 'admin'].map((file) => textOf(`lib/${file}.js`)).join('\n')
  const methods = new Set(Array.from(code.matchAll(/\b_client\.(\w+)\(/g), ([, method]) => method!))
  return { name, version, librdkafka, properties: new Properties(textOf(CONFIGURATION)), methods: [...methods] }
}
