/** The ways in which a consumer works through more than one record at a time, each right and with its typical mistake. */

import type { Flow } from './design.ts'

interface FlowCode {
  /** It sees `handler`, which does the work of one record and commits nothing. */
  readonly code: string
  /** An expression that starts the consumer of these topics. */
  start(topics: string): string
}

const flows: Readonly<Record<Flow['kind'], (size: number, isWrong: boolean) => FlowCode>> = {
  chunks: (size, isWrong) => ({
    code: `async function receiveBatch(batch, { heartbeat }) {
  for (let at = 0; at < batch.length; at += ${size}) {
    const chunk = batch.slice(at, at + ${size})
    for (const record of chunk) await handler(record.event, record)
    await commitAfter(${isWrong ? 'batch' : 'chunk'})
    await heartbeat()
  }
}
`,
    start: (topics) => `consumeBatches(${topics}, { autoCommit: false }, receiveBatch)`,
  }),
  partitions: (_, isWrong) => ({
    code: `async function receiveBatches(batches) {
  for (const batch of batches) {
    for (const record of batch) await handler(record.event, record).then(record.heartbeat)
    await commitAfter(${isWrong ? 'batches.flat()' : 'batch'})
  }
}
`,
    start: (topics) =>
      `consumeBatches(${topics}, { autoCommit: false, partitionsConsumedConcurrently: 8 }, gathered(receiveBatches))`,
  }),
  pool: (size, isWrong) => ({
    code: `const open = {}
async function dispatch(event, record) {
  const records = (open[record.partition] ??= [])
  records.push(record)
  await inPool(${size}, async () => {
    await handler(event, record)
    record.isDone = true
    const finished = ${isWrong ? 'records.filter(({ isDone }) => isDone)' : 'records.splice(0, [...records, {}].findIndex(({ isDone }) => !isDone))'}
    await commitInTurn(finished)
  })
}
`,
    start: (topics) => `consume(${topics}, false, dispatch)`,
  }),
  stoppable: (_, isWrong) => ({
    code: `async function receiveBatch(batch, { heartbeat, isRunning, resolveOffset }) {
  for (const record of batch) {
    if (!isRunning()) return
    await handler(record.event, record)
    resolveOffset(record.offset)
    await heartbeat()
  }
}
`,
    start: (topics) => `consumeBatches(${topics}, { eachBatchAutoResolve: ${isWrong} }, receiveBatch)`,
  }),
}

export function flowOf({ kind, size }: Flow, isWrong: boolean): FlowCode {
  return flows[kind](size, isWrong)
}
