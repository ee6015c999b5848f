/** The text of a first file of services, with a comment for each field that needs one. */

import { Document, isScalar, visit } from 'yaml'
import { printable } from '../../../render/printable.ts'
import { isObject, type Json } from '../../../world/checks.ts'

/** A field that becomes `command` in a comment. */
export const WITHHELD_COMMAND = 'withheld command'

const comments = new Map(
  Object.entries({
    input: 'The topics that samsa feeds. With two partitions, two instances can work at once.',
    sample: 'One file for each input: first those of the topics, and then those of the routes.',
    discover: 'Each topic that a service writes is an output, or has dead letters if its name says so.',
    topic: 'Other topics that the project names. samsa creates them.',
    settle: 'How long an effect may trail its input. It must be above the interval at which the outbox is published.',
    secrets: 'Where the project keeps each {secret.NAME}. It is read from there when a test starts.',
    [WITHHELD_COMMAND]: 'It could reach an address outside this machine. Remove the # only if that is harmless.',
    port: 'The fixed port at which it looks for the brokers.',
    polls: 'It may not connect to the brokers before it finds work in its database.',
    dependency:
      'Servers that you start. The service reaches each through a relay at {NAME}, or at the port that is its name.',
  }),
)

/** Empty fields are left out. `header` has the lines of the first comment. */
export function servicesText(header: readonly string[], fields: Json): string {
  const isEmpty = (value: unknown) =>
    value === false || ((isObject(value) || Array.isArray(value)) && Object.keys(value).length === 0)
  const document = new Document(JSON.parse(JSON.stringify(fields, (_, value) => (isEmpty(value) ? undefined : value))))
  const unused = new Map(comments)
  visit(document, {
    Seq(_, list) {
      list.flow = true
    },
    Pair(_, { key }) {
      if (!isScalar<string>(key) || !unused.has(key.value)) return
      key.commentBefore = ` ${unused.get(key.value)}`
      unused.delete(key.value)
    },
  })
  document.commentBefore = header.map((line) => ` ${printable(line)}`).join('\n')
  return document
    .toString({ lineWidth: 0, flowCollectionPadding: false })
    .replaceAll(`${WITHHELD_COMMAND}:`, '# command:')
}
