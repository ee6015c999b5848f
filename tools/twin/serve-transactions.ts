/** Makes a broker create `__transaction_state`, and waits until it coordinates transactions. */

import { setTimeout as pause } from 'node:timers/promises'
import { apis } from '../../src/protocol/apis.ts'
import { errorCode } from '../../src/protocol/errors.ts'
import { decodeResponse, encodeRequest } from '../../src/protocol/headers.ts'
import { TwinConnection } from '../../test/support/protocol/connection.ts'
import type { RunningBroker } from './broker.ts'

const TRANSACTION = 1
const ATTEMPTS = 1000

/** @throws if the broker does not respond, or never loads the topic. */
export async function serveTransactions({ name, port }: RunningBroker): Promise<void> {
  const connection = new TwinConnection(port)
  const find = encodeRequest(apis.findCoordinator, 4, 1, 'twin', { keyType: TRANSACTION, coordinatorKeys: ['any'] })
  const describe = encodeRequest(apis.describeTransactions, 0, 2, 'twin', { transactionalIds: ['any'] })
  try {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      await connection.ask(find)
      const reply = await connection.ask(describe)
      if (typeof reply === 'string') break
      const [state] = decodeResponse(apis.describeTransactions, 0, reply).body.transactionStates
      if (state?.errorCode === errorCode.TRANSACTIONAL_ID_NOT_FOUND && (await takeProducerId(connection))) return
      await pause(50)
    }
    throw new Error(`${name} does not coordinate transactions`)
  } finally {
    connection.close()
  }
}

/** Keeps producer id 0 from the sequences, because responses with errors contain it too. */
async function takeProducerId(connection: TwinConnection): Promise<boolean> {
  const body = { transactionalId: null, transactionTimeoutMs: 1000 }
  const reply = await connection.ask(encodeRequest(apis.initProducerId, 0, 3, 'twin', body))
  return typeof reply !== 'string' && decodeResponse(apis.initProducerId, 0, reply).body.errorCode === errorCode.NONE
}
