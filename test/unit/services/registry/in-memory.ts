/** A registry without a cluster: requests are answered at once, and what they write is applied as it would be read back. */

import { loadFormats } from '../../../../src/services/registry/node/formats/load-formats.ts'
import { withTimeLimit } from '../../../../src/services/registry/node/formats/time-limit.ts'
import { RegistryState } from '../../../../src/services/registry/registry-state.ts'
import type { Answer } from '../../../../src/services/registry/requests/answers.ts'
import { dispatch } from '../../../../src/services/registry/requests/dispatch.ts'
import { registryRules } from '../../../../src/services/registry/rules.ts'
import { parseRecord, type RecordText, recordText } from '../../../../src/services/registry/topic/topic-records.ts'

const formats = await loadFormats()
/** Longer than the real limit, so that a busy machine fails no test. */
const timeLimit = <T>(work: () => T): T => withTimeLimit(work, 60_000)
const identity = { kafkaClusterId: 'cluster', version: '1.2.3' }

export class InMemoryRegistry {
  /** Of the topic, in their order. */
  readonly records: RecordText[] = []
  state = new RegistryState()

  /** As a client asks: `POST /subjects/orders/versions?normalize=true`. */
  ask(what: string, body?: unknown): Answer {
    const [method = '', address = ''] = what.split(' ')
    const { pathname, searchParams } = new URL(address, 'http://registry')
    const path = pathname.split('/').slice(1).map(decodeURIComponent)
    const decided = dispatch(
      this.state,
      { method, path, query: searchParams, body },
      { formats, rules: registryRules, timeLimit, identity, group: 'schema-registry' },
    )
    if ('status' in decided) return decided
    for (const record of decided.records) this.write(recordText(record))
    return decided.answer
  }

  /** The body of an answer that is no error. */
  ok(what: string, body?: unknown): unknown {
    const answer = this.ask(what, body)
    if (answer.status !== 200) throw new Error(`${what}: ${JSON.stringify(answer)}`)
    return answer.body
  }

  /** The code and the message of an error. */
  refused(what: string, body?: unknown): string {
    const { error_code: code, message } = this.ask(what, body).body as { error_code: number; message: string }
    return `${code} ${message}`
  }

  /** Registers an Avro schema; the answer has its id. */
  register(subject: string, schema: unknown, more: object = {}): unknown {
    return this.ok(`POST /subjects/${encodeURIComponent(subject)}/versions`, {
      schema: JSON.stringify(schema),
      ...more,
    })
  }

  /** Gives back what is wrong with the record, if anything is. */
  write(text: RecordText): string | undefined {
    this.records.push(text)
    const record = parseRecord(text)
    return typeof record === 'object' ? this.state.apply(record) : record
  }

  /** Starts again with what compaction leaves of the topic. */
  restart(): void {
    const records = this.records.splice(0)
    this.state = new RegistryState()
    const last = new Map(records.map((record, index) => [record.key, index]))
    for (const [index, record] of records.entries()) {
      if (last.get(record.key) === index && record.value !== null) this.write(record)
    }
  }
}

/** A record of that name with these fields, each an int, and those with a default after them. */
export function order(fields: readonly string[], withDefault: readonly string[] = []): object {
  return {
    type: 'record',
    name: 'Order',
    fields: [
      ...fields.map((name) => ({ name, type: 'int' })),
      ...withDefault.map((name) => ({ name, type: 'int', default: 0 })),
    ],
  }
}
