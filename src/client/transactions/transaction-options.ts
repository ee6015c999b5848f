/** The options of a transactional producer, their defaults and their checks. */

import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import { utf8Length } from '../../protocol/utf8.ts'
import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import { producerFields } from '../option-fields.ts'
import type { ProducerOptions } from '../options.ts'

/** A transactional producer is always idempotent, and the first failed record fails all later ones. */
export interface TransactionalProducerOptions
  extends Omit<ProducerOptions, 'acks' | 'idempotent' | 'firstSequence' | 'failsInOrder'> {
  /** Identifies the producer across restarts. A new instance fences all earlier ones with the same id. */
  readonly transactionalId: string
  /**
   * The coordinator aborts a transaction that is open for longer than this, in ms. At most the broker's
   * `transaction.max.timeout.ms`. Default 60000.
   */
  readonly transactionTimeoutMs?: number
  /**
   * With 'auto' the producer uses version 2 (KIP-890) if the cluster has finalized `transaction.version` 2 when `init` runs.
   * Otherwise it uses the old protocol and bumps its epoch after every transaction, which is slower but equally safe.
   * With 'old' it acts as clients before Kafka 4.0 do, so delayed requests can tear its transactions. Default 'auto'.
   */
  readonly transactionProtocol?: 'auto' | 'old'
}

/** The options with the defaults filled in. */
export interface TransactionSettings
  extends Required<
    Pick<TransactionalProducerOptions, 'transactionalId' | 'transactionTimeoutMs' | 'transactionProtocol'>
  > {
  readonly producer: ProducerOptions
}

const {
  acks: _acks,
  idempotent: _idempotent,
  firstSequence: _first,
  failsInOrder: _inOrder,
  ...sharedFields
} = producerFields

const fields: FieldKinds<TransactionalProducerOptions> = {
  transactionalId: 'text',
  transactionTimeoutMs: 'a number',
  transactionProtocol: ['auto', 'old'],
  ...sharedFields,
}

/** The limits of a string and an int32 in the protocol. */
const ID_BYTES_MAX = 32_767
const TIMEOUT_MS_MAX = 2_147_483_647

/** Fills in the defaults. @throws {TypeError} if an option is missing, unknown or invalid */
export function transactionSettings(given: TransactionalProducerOptions): TransactionSettings {
  const checked = checkedOptions(given, 'the options object of a transactional producer', fields)
  const { transactionalId = '', transactionTimeoutMs = 60_000, transactionProtocol = 'auto', ...producer } = checked
  const idBytes = utf8Length(transactionalId)
  if (idBytes < 1 || idBytes > ID_BYTES_MAX) {
    throw new TypeError(`a transactional producer needs a transactionalId: text of 1 to ${ID_BYTES_MAX} bytes in UTF-8`)
  }
  checkRange('transactionTimeoutMs', transactionTimeoutMs, TIMEOUT_MS_MAX)
  checkRange('maxInFlight', producer.maxInFlight ?? 1, REMEMBERED_BATCHES)
  return { transactionalId, transactionTimeoutMs, transactionProtocol, producer }
}

function checkRange(name: string, value: number, max: number): void {
  if (Number.isInteger(value) && value >= 1 && value <= max) return
  throw new TypeError(`${name} of a transactional producer must be an integer from 1 to ${max}, not ${value}`)
}
