/** The worker thread of `xml-thread.ts`. */

import { workerData } from 'node:worker_threads'
import { messageOf } from '../../../../world/message-of.ts'
import { SchemaError } from '../../json.ts'
import { checkXml, type XmlCheck } from './libxml.ts'
import type { XmlChannel, XmlResult } from './xml-thread.ts'

const { port, isDone } = workerData as XmlChannel

port.on('message', (work: XmlCheck) => {
  port.postMessage(resultOf(work))
  Atomics.store(isDone, 0, 1)
  Atomics.notify(isDone, 0)
})

function resultOf(work: XmlCheck): XmlResult {
  try {
    return { problems: checkXml(work) }
  } catch (error) {
    if (error instanceof SchemaError) return { error: error.message, isCrash: false }
    return { error: `libxml2 failed on it (${messageOf(error)}); simplify the schema`, isCrash: true }
  }
}
