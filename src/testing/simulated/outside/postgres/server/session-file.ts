/**
 * The file from which a server process reads its id and the virtual time: four numbers of 16 characters each. Unlike a
 * setting, it survives a rollback, can change while a statement waits, and adds nothing to the client's messages.
 */

import { closeSync, fchmodSync, openSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'

export class SessionFile {
  readonly #path: string
  readonly #descriptor: number
  readonly #id: number

  constructor(dataFolder: string, pid: number, id: number) {
    this.#path = join(dataFolder, `session-${pid}`)
    this.#descriptor = openSync(this.#path, 'wx')
    this.#id = id
    fchmodSync(this.#descriptor, 0o644)
  }

  write(nowUs: number, statementUs = nowUs, transactionUs = nowUs): void {
    const fields = [this.#id, transactionUs, statementUs, nowUs]
    writeSync(this.#descriptor, fields.map((field) => String(field).padStart(16)).join(''), 0)
  }

  remove(): void {
    closeSync(this.#descriptor)
    rmSync(this.#path, { force: true })
  }
}
