/** Kills an instance of Kafka Streams or Kafka Connect while it has an open transaction. */

import type { Client } from '../../../src/client/client.ts'
import { print } from '../../runner/program.ts'
import type { ChildProgram } from './child-program.ts'
import { type CommittedReader, eventually } from './committed-reader.ts'

export interface Instance {
  readonly program: ChildProgram
  /** The topic that its transactions write to. */
  readonly topic: string
  readonly reader: CommittedReader
}

/**
 * Waits until the instance has committed something, and kills it inside a later transaction. The process is paused while the
 * broker is asked, so it cannot commit in between.
 * @throws if the instance makes no progress.
 */
export async function killInTransaction(client: Client, { program, topic, reader }: Instance): Promise<void> {
  const before = reader.records.length
  // An older transaction belongs to the previous instance.
  const sinceMs = Date.now()
  const isCaught = async (): Promise<boolean> => {
    if (reader.records.length === before) return false
    program.pause(true)
    const transactionalId = await openTransactionOn(client, topic, sinceMs)
    if (transactionalId === undefined) program.pause(false)
    else print(`  killed inside a transaction of ${transactionalId}, after ${reader.records.length} committed records`)
    return transactionalId !== undefined
  }
  if (!(await eventually(isCaught)))
    throw new Error(`no transaction wrote to ${topic}:\n${program.lastLines.join('\n')}`)
  await program.kill()
}

async function openTransactionOn(client: Client, topic: string, sinceMs: number): Promise<string | undefined> {
  const open = await client.transactions({ states: ['Ongoing'] })
  for (const { transactionalId } of open.kind === 'ok' ? open.value : []) {
    const described = await client.describeTransaction(transactionalId)
    if (described.kind === 'failed' || described.value.state !== 'Ongoing' || described.value.startTimeMs! < sinceMs)
      continue
    if (described.value.partitions.some((partition) => partition.topic === topic)) return transactionalId
  }
  return undefined
}
