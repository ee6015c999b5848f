/** A folder in the system's temporary directory that does not outlast this process, even after SIGKILL. Windows leaves it after a kill. */

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { asTyped } from '../shell.ts'
import { systemCodeOf } from '../system-errors.ts'
import { Watchdog } from './watchdog.ts'

export class TemporaryFolder {
  readonly path: string
  readonly #watchdog: Watchdog

  constructor(prefix: string) {
    this.path = mkdtempSync(join(tmpdir(), prefix))
    this.#watchdog = new Watchdog({ setup: `folder=${asTyped(this.path)}` })
    this.#watchdog.instruct(['rm -rf -- "$folder"'])
  }

  remove(): void {
    const remove = () => rmSync(this.path, { recursive: true, force: true, maxRetries: 10 })
    try {
      remove()
    } catch (error) {
      if (!['EACCES', 'ENOTEMPTY'].includes(systemCodeOf(error))) throw error
      // A program has protected a folder of its own, as Go does with its modules.
      spawnSync('chmod', ['-R', 'u+rwx', this.path])
      remove()
    }
    this.#watchdog.dismiss()
  }
}
