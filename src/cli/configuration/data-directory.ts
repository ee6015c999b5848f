/** The data directory of a node. `--dir` overrides `log.dirs`, which overrides `log.dir`. */

import { resolve } from 'node:path'
import type { ReportProblem } from '../../broker/config/setting.ts'
import type { GivenSettings } from './source.ts'

export const DIRECTORY_SETTINGS: readonly string[] = ['log.dirs', 'log.dir', 'metadata.log.dir']

/** The directory that the settings name, or undefined if they name none. Reports a problem if they name several. */
export function dataDirectory(settings: GivenSettings, report: ReportProblem): string | undefined {
  const [logs, log, metadata] = DIRECTORY_SETTINGS.map((name) => directoriesIn(settings, name))
  const named = [...(logs!.length > 0 ? logs! : log!), ...metadata!]
  const distinct = [...new Set(named.map((each) => resolve(each)))]
  if (distinct.length > 1) {
    const setting = DIRECTORY_SETTINGS.find((name) => settings[name] !== undefined)!
    const message = `a node has one data directory, but the settings name ${distinct.length} (${distinct.join(', ')}); keep one, or pass --dir DIR`
    report({ kind: 'unsupported', setting, message })
  }
  return named[0]
}

function directoriesIn(settings: GivenSettings, name: string): readonly string[] {
  const parts = (settings[name]?.value ?? '').split(',').map((part) => part.trim())
  return parts.filter((part) => part !== '')
}
