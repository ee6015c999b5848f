/** `samsa topics delete-records` and `samsa topics elect`: what an operator does to one partition after damage or a loss. */

import { setTimeout as delay } from 'node:timers/promises'
import { Client } from '../../client/client.ts'
import type { Outcome } from '../../client/outcomes.ts'
import type { RecordsToDelete } from '../../client/record-deletion.ts'
import { electLeader as elect } from '../../client/topic-changes.ts'
import { operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type BootstrapOptions, failed, resultOf, withClient } from './connection.ts'
import { selectedPartitions } from './places.ts'
import { type FormatOptions, printRows } from './rows.ts'

export interface DeleteRecordsOptions extends BootstrapOptions, FormatOptions {
  readonly partition: number
  /** The first offset to keep. */
  readonly below: number
  /** Whether the settings of a compacted topic may be changed for the deletion. */
  readonly compacted?: boolean
}

export interface ElectOptions extends BootstrapOptions {
  readonly partition: number
  readonly unclean?: boolean
}

/** Kafka deletes records only under the policy `delete`. That also turns retention on, which must not delete any others. */
const DELETABLE = { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
/** The leader learns of new settings slightly later. */
const RETRY = { attemptsMax: 100, pauseMs: 100 }

export function deleteRecords(topic: string, options: DeleteRecordsOptions): Promise<ExitCode> {
  const { partition, below } = options
  return withClient(options, async (client) => {
    // The client would wait for a partition that does not exist.
    selectedPartitions(resultOf(await client.describeTopics([topic])), options)
    let outcome = await client.deleteRecords({ topic, partition, below })
    if (isRefusedAsCompacted(outcome)) {
      if (options.compacted !== true) {
        throw operatingFailure(
          `${topic} is compacted, so nothing was deleted: keys whose last record is below offset ${below} would lose their values. ` +
            'To delete the records anyway, add --compacted',
        )
      }
      outcome = await deleteCompacted(client, { topic, partition, below })
    }
    printRows(options, { partition: 'PARTITION', from: 'FROM' }, [{ partition, from: resultOf(outcome) }])
    return ExitCode.ok
  })
}

/** If it is interrupted, the topic keeps `DELETABLE`, under which it loses no more than under `compact` alone. */
async function deleteCompacted(client: Client, records: RecordsToDelete): Promise<Outcome<number>> {
  const { topic } = records
  const { configs, own } = resultOf(await client.describeTopicConfigs([topic]))[0]!
  const before = Object.keys(DELETABLE).map((name) => [name, own.includes(name) ? configs.get(name)! : null] as const)
  const changed = await client.setTopicConfigs(topic, DELETABLE)
  if (changed.kind === 'failed') throw failed(changed)
  let outcome = await client.deleteRecords(records)
  for (let attempts = 1; attempts < RETRY.attemptsMax && isRefusedAsCompacted(outcome); attempts++) {
    await delay(RETRY.pauseMs)
    outcome = await client.deleteRecords(records)
  }
  const restored = await client.setTopicConfigs(topic, Object.fromEntries(before))
  if (restored.kind !== 'failed') return outcome
  const deletion = outcome.kind === 'ok' ? 'the records were deleted' : failed(outcome).message
  const changes = before.map(([name, value]) => (value === null ? `--unset ${name}` : `--set ${name}=${value}`))
  throw operatingFailure(
    `${deletion}, and the settings were not restored: ${failed(restored).message}. Run samsa topics alter ${topic} ${changes.join(' ')}`,
  )
}

function isRefusedAsCompacted(outcome: Outcome<number>): boolean {
  return outcome.kind === 'failed' && outcome.error === 'POLICY_VIOLATION'
}

export function electLeader(topic: string, { partition, unclean, ...options }: ElectOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const services = Client.openServices(client)
    const outcome = await elect(services, { topic, partition }, unclean === true ? 'unclean' : 'preferred')
    services.connections.close()
    if (outcome.kind === 'failed' && outcome.error !== 'ELECTION_NOT_NEEDED') throw failed(outcome)
    return ExitCode.ok
  })
}
