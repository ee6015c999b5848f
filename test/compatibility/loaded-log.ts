/** The log of a partition that lies in a data directory, loaded as a broker loads it, in a copy. */

import { cpSync, rmSync } from 'node:fs'
import { BrokerSettings } from '../../src/broker/config/broker-settings.ts'
import { logConfigOf } from '../../src/broker/config/topic-settings.ts'
import { LogDirectory } from '../../src/broker/log/directory/log-directory.ts'
import type { PartitionLog } from '../../src/broker/log/partition-log.ts'
import { logRules } from '../../src/broker/log/rules.ts'
import { Observer } from '../../src/broker/observe/observer.ts'
import type { inTests } from './real-broker.ts'

export interface LoadedLog {
  /** Where the copy lies. */
  readonly copy: string
  readonly directory: LogDirectory
  readonly log: PartitionLog
  /** What was said of it. */
  readonly logLines: readonly string[]
}

/** `partition`: its directory's name; `settings`: those of its topic. */
export async function loadCopy(
  { folder, world }: ReturnType<typeof inTests>,
  data: string,
  partition: string,
  settings: Readonly<Record<string, string>> = {},
): Promise<LoadedLog> {
  const copy = folder()
  cpSync(data, copy, { recursive: true })
  rmSync(`${copy}/.lock`, { force: true })
  const life = world(copy)
  const logLines: string[] = []
  const observer = new Observer(life.trace, (level, message) => logLines.push(`${level} ${message}`))
  const directory = await LogDirectory.open({ world: life, observer, rules: logRules, nodeId: 1 })
  const loaded: PartitionLog[] = []
  await directory.start(async () => {
    loaded.push(await directory.load(partition, logConfigOf(new BrokerSettings(), new Map(Object.entries(settings)))))
  })
  return { copy, directory, log: loaded[0]!, logLines }
}
