/** Apache Kafka's broker, broker and controller in one, as a process over a folder that a test owns. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { apacheKafka, ended, output, started } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'

/** Of the broker, by Kafka's names. */
type Settings = Readonly<Record<string, string>>

export interface ApacheBroker {
  readonly port: number
  /** `127.0.0.1:PORT` */
  readonly address: string
  /** Runs one of Apache's tools against it; what it says on standard output. */
  tool(name: string, ...args: readonly string[]): Promise<string>
  end(signal: NodeJS.Signals): Promise<void>
}

/** Where the log directory lies below the folder that the broker is started on. */
export function dataIn(home: string): string {
  return join(home, 'broker-1/data')
}

/**
 * Starts it on what is stored below `home`; an empty folder is formatted as its own tool does by default. `afterwards` learns how
 * to end it where the test does not.
 */
export async function startApache(
  home: string,
  afterwards: (act: () => void) => void,
  settings: Settings | ((port: number) => Settings) = {},
): Promise<ApacheBroker> {
  const port = await freePort()
  const sets = Object.entries(typeof settings === 'function' ? settings(port) : settings).flatMap(([name, value]) => [
    '--set',
    `${name}=${value}`,
  ])
  const script = await started(apacheKafka!, ['broker', home, '--port', String(port), '--keep', ...sets], /^ready /m)
  const pid = Number(readFileSync(join(home, 'broker-1/pid'), 'utf8'))
  afterwards(() => {
    if (script.exitCode === null && script.signalCode === null) process.kill(pid, 'SIGKILL')
  })
  const address = `127.0.0.1:${port}`
  return {
    port,
    address,
    tool: (name, ...args) => output(apacheKafka!, [name, '--bootstrap-server', address, ...args]),
    end: async (signal) => {
      process.kill(pid, signal)
      await ended(script, 'SIGTERM')
    },
  }
}
