/** Reads the settings of the producer and the consumer with the model of their client, and decides about the rest. */

import { didYouMean, nearestName } from '../../world/nearest-name.ts'
import { OF_GROUP } from '../gap.ts'
import { type ClientName, clientNames } from '../options.ts'
import type { ClientModel, Load, ModelledConsumer, ModelledProducer } from './client-model.ts'
import { Given } from './given.ts'
import { javaOf } from './java.ts'
import { kafkajs } from './kafkajs.ts'
import { librdkafka } from './librdkafka.ts'
import { anyOf } from './names.ts'
import { premiseOf } from './premises.ts'

export const clientModels: Readonly<Record<ClientName, ClientModel>> = { java: javaOf(), librdkafka, kafkajs }

/** The simulated clients have their own short times for these. */
const WAITS = anyOf('fetch.max.wait.ms|fetch.wait.max.ms|maxWaitTimeInMs|linger.ms|queue.buffering.max.ms')
const WAIT_MS_MAX = 5000

type Role = 'producer' | 'consumer'

/** @throws {WhatIfError} for a misspelt name, an invalid value, or a combination that the client refuses */
export function clientSettingsOf(
  { client, ...load }: Load & { readonly client: ClientName },
  given: Readonly<Record<Role, Given>>,
  javaVersion?: string,
): { readonly producer: ModelledProducer; readonly consumer: ModelledConsumer } {
  const model = client === 'java' ? javaOf(javaVersion) : clientModels[client]
  const producer = model.producer(given.producer)
  const consumer = model.consumer(given.consumer, load)
  for (const role of ['producer', 'consumer'] as const) {
    const { names, unread } = given[role]
    for (const name of names.filter((each) => unread.includes(each) || WAITS.has(each)))
      classify(given, name, client, role)
  }
  return { producer, consumer }
}

function classify(both: Readonly<Record<Role, Given>>, name: string, client: ClientName, role: Role): void {
  const { irrelevant, premises, notModelled, harmless } = clientModels[client]
  const given = both[role]
  const value = given.peek(name)!
  const reach = role === 'consumer' ? OF_GROUP : {}
  if (WAITS.has(name) && Number(value) > WAIT_MS_MAX)
    return given.leaveOut(name, 'such a long wait delays records, and can exceed a timeout', reach)
  const usual = Object.hasOwn(harmless, name) ? harmless[name] : undefined
  const isHarmless =
    typeof usual === 'object' ? Number(value) >= usual.min || Number(value) === usual.off : value === usual
  if (isHarmless || irrelevant.has(name)) return given.ignore(name)
  const premise = premiseOf(premises, name)
  if (premise !== undefined) return given.assume(name, premise)
  const otherRole = role === 'producer' ? 'consumer' : 'producer'
  if (modelledNames(client, otherRole).has(name)) {
    // Both may be configured by one file. Otherwise it may have been meant for the other.
    if (both[otherRole].peek(name) !== undefined) return given.ignore(name)
    return given.leaveOut(name, `it is a setting of the ${otherRole}`, otherRole === 'consumer' ? OF_GROUP : {})
  }
  if (notModelled.has(name)) return given.leaveOut(name, 'the search runs without it', reach)
  const problem = `the ${role} of ${client} has no setting ${name}`
  const owner = clientNames.find((other) => modelledNames(other, role).has(name))
  if (owner !== undefined)
    throw given.refusal(name, `${problem}, but that of ${owner} has; choose the client, or remove it`)
  // Frameworks put a prefix before the name, and variables have another spelling.
  const folded = (text: string): string => text.toLowerCase().replace(/[-_]/g, '.')
  const known = [...given.known]
  const meant = nearestName(name, known) ?? known.find((each) => `.${folded(name)}`.endsWith(`.${folded(each)}`))
  if (meant !== undefined) throw given.refusal(name, problem + didYouMean([meant]))
  const listed = [irrelevant, notModelled, ...Object.values(premises)].flatMap((names) => names.listed)
  const other = nearestName(name, [...listed, ...modelledNames(client, otherRole)])
  given.leaveOut(name, `it is not a known setting of ${client}${didYouMean(other === undefined ? [] : [other])}`)
}

/** The settings that the search reads of this client. */
export function modelledNames(client: ClientName, role: Role): ReadonlySet<string> {
  const empty = new Given(role)
  clientModels[client][role](empty, { brokers: 1, partitions: 1, workMs: 1 })
  return empty.known
}
