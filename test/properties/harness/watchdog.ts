/** A part that loops forever never returns to the harness, so another thread must report it. It counts CPU time, whatever the load. */

import { Worker } from 'node:worker_threads'

/** A case takes milliseconds. */
const CASE_SECONDS_MAX = 20

const PROGRAM = `
  let message
  let sinceUs = 0
  const usedUs = () => process.cpuUsage().user
  require('node:worker_threads').parentPort.on('message', (text) => ([message, sinceUs] = [text ?? message, usedUs()]))
  setInterval(() => {
    if (message === undefined || usedUs() - sinceUs < ${CASE_SECONDS_MAX}e6) return
    require('node:fs').writeSync(2, message)
    process.kill(process.pid, 'SIGKILL')
  }, 1000)`

/** Returns a function that takes the command which repeats the next round. */
export function startWatchdog(): (command: string) => void {
  const worker = new Worker(PROGRAM, { eval: true, execArgv: [] })
  worker.unref()
  setInterval(() => worker.postMessage(undefined), 1000).unref()
  return (command) =>
    worker.postMessage(`FAILED: a case has not ended in ${CASE_SECONDS_MAX} CPU s.\nRepeat it: ${command}\n`)
}
