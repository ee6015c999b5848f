/** Offers functions to `remote-process.test.ts`. */

import { serveParent } from '../../../../../src/real/processes/serve-parent.ts'

const noted: unknown[] = []

const functions = {
  note: (value: unknown) => noted.push(value),
  noted: () => noted,
  fail: (reason: unknown) => Promise.reject(reason),
  hang: () => new Promise<never>(() => undefined),
  exit: (code: number) => process.exit(code),
  sendFirst(messages: readonly unknown[]): string {
    for (const message of messages) process.send!(message)
    return 'the result'
  },
}
export type Served = typeof functions

serveParent(functions)
