/**
 * The files of one search in a ledger: `DIR/PRODUCT-HASH/runs/TIME-RANDOM.json` and `DIR/PRODUCT-HASH/cases/CAUSE.json`.
 *
 * There is no lock, index or total. A file is replaced as a whole, so a reader never sees half of one, and the union of the files of
 * two ledgers is a ledger. A file that cannot be read is an error, because skipping it would forget failures and reuse seeds.
 */

import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { decodeFile } from '../../real/file-start.ts'
import { makeDirectories } from '../../real/make-directories.ts'
import { systemCodeOf } from '../../real/system-errors.ts'
import { type Check, isObject, problemOf } from '../../world/checks.ts'
import { messageOf } from '../../world/message-of.ts'
import { type Cause, causeId, shortHash } from './cause.ts'
import { LedgerError } from './ledger-error.ts'
import { FORMAT, type RunRecord, runRecord, type SavedCase, savedCase } from './records.ts'

const SEARCH_FOLDER = /^[a-z]+-[0-9a-f]{12}$/
const RUN_FILE = /^\d{8}T\d{6}-[0-9a-f]{8}\.json$/
const DRAFT = /^\..*\.[0-9a-f]{8}\.draft$/
/** What systems and people leave in a folder that is otherwise empty. */
const INCIDENTAL = /^(\..*|README\.md|Thumbs\.db|desktop\.ini|lost\+found)$/

const FILE_BYTES_MAX = 2 ** 24
const RUNS_MAX = 10_000
/** An older draft is that of a process that was killed. */
const DRAFT_AGE_MS_MAX = 3_600_000
/** On Windows, a file cannot be replaced while it is read, or read while it is replaced. */
const BUSY = { codes: ['EBUSY', 'EPERM', 'EACCES'], retries: 40, pauseMs: 50 }

export class SearchFolder {
  readonly name: string
  readonly path: string

  private constructor(ledger: string, name: string) {
    this.name = name
    this.path = join(ledger, name)
  }

  /** `search` is the command with the options that decide its cases, such as `chaos --brokers 3`. @throws {LedgerError} */
  static of(ledger: string, search: string): Promise<SearchFolder> {
    return SearchFolder.named(ledger, folderName(search))
  }

  /** Nothing is created until a file is written. @throws {LedgerError} */
  static async named(ledger: string, name: string): Promise<SearchFolder> {
    if (existsSync(ledger)) await SearchFolder.allIn(ledger)
    return new SearchFolder(ledger, name)
  }

  /** @throws {LedgerError} */
  static async allIn(ledger: string): Promise<readonly SearchFolder[]> {
    const notLedger = (reason: string) =>
      new LedgerError(`${ledger} is not a ledger of samsa: ${reason}; a ledger begins in a new or empty folder`)
    if (!existsSync(ledger) || !(await stat(ledger)).isDirectory()) throw notLedger('it is no folder')
    const names = (await readdir(ledger)).filter((name) => !INCIDENTAL.test(name)).sort()
    const own = names.filter((name) => SEARCH_FOLDER.test(name))
    if (names.length > 0 && own.length === 0) throw notLedger(`it has other files, such as ${names[0]}`)
    return own.map((name) => new SearchFolder(ledger, name))
  }

  /** By the names of their files, in the order of their starts. @throws {LedgerError} */
  async readRuns(): Promise<ReadonlyMap<string, RunRecord>> {
    const names = await this.#list('runs')
    if (names.length > RUNS_MAX)
      throw new LedgerError(`${this.path} has more than ${RUNS_MAX} runs; delete the oldest, or start a new ledger`)
    const runs = new Map<string, RunRecord>()
    const namesByWork = new Map<string, string>()
    for (const name of names) {
      const path = join(this.path, 'runs', name)
      if (!RUN_FILE.test(name)) throw damaged(path, 'samsa gives no run this name')
      const run = await read(path, runRecord)
      if (folderName(run.search) !== this.name) throw damaged(path, `it belongs to another search, "${run.search}"`)
      // A copy would count twice. It may be of an earlier moment of the run.
      const work = `${run.build} ${run.startedAt} ${run.claimed[0]}`
      if (run.cpuMs > 0 && namesByWork.has(work)) throw damaged(path, `it has the same run as ${namesByWork.get(work)}`)
      if (run.cpuMs > 0) namesByWork.set(work, name)
      runs.set(name, run)
    }
    return runs
  }

  /** By the ids of their causes. @throws {LedgerError} */
  async readCases(): Promise<ReadonlyMap<string, SavedCase>> {
    const cases = new Map<string, SavedCase>()
    for (const name of await this.#list('cases')) {
      const path = join(this.path, 'cases', name)
      const saved = await read(path, savedCase)
      if (path !== this.caseFile(saved.cause)) throw damaged(path, 'its name is not that of its cause')
      cases.set(causeId(saved.cause), saved)
    }
    return cases
  }

  writeRun(name: string, run: RunRecord): Promise<void> {
    return write(join(this.path, 'runs', name), run)
  }

  writeCase(saved: SavedCase): Promise<void> {
    return write(this.caseFile(saved.cause), saved)
  }

  caseFile(cause: Cause): string {
    return join(this.path, 'cases', `${causeId(cause)}.json`)
  }

  async #list(part: string): Promise<readonly string[]> {
    const folder = join(this.path, part)
    const names = existsSync(folder) ? (await readdir(folder)).sort() : []
    for (const draft of names.filter((name) => DRAFT.test(name))) {
      // Its writer may rename it at any moment.
      const stats = await stat(join(folder, draft)).catch(() => undefined)
      if (stats && Date.now() - stats.mtimeMs > DRAFT_AGE_MS_MAX) await rm(join(folder, draft), { force: true })
    }
    return names.filter((name) => !INCIDENTAL.test(name))
  }
}

/** The name of the file of a run that starts at this time. */
export function newRunName(startedAt: string): string {
  return `${startedAt.replace(/[-:]|\..*/g, '')}-${randomSuffix()}.json`
}

function folderName(search: string): string {
  return `${search.split(' ')[0]}-${shortHash(search)}`
}

async function read<T>(path: string, check: Check<T>): Promise<T> {
  const stats = await unlessBusy(() => stat(path))
  if (!stats.isFile() || stats.size > FILE_BYTES_MAX) throw damaged(path, 'samsa has not written it')
  const value = parsed(path, decodeFile(await unlessBusy(() => readFile(path))))
  if (isObject(value) && Number(value['format']) > FORMAT)
    throw new LedgerError(`${path} was written by a later version of samsa; use that version, or another ledger`)
  const problem = problemOf(check, value)
  if (problem !== undefined) throw damaged(path, problem.problem)
  return value as T
}

function parsed(path: string, text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw damaged(path, /^<{7}/m.test(text) ? 'it has a merge conflict' : `it is not JSON (${messageOf(error)})`)
  }
}

function damaged(path: string, reason: string): LedgerError {
  return new LedgerError(`the ledger cannot use ${path}: ${reason}; restore the file, or move it out of the ledger`)
}

async function write(path: string, value: object): Promise<void> {
  const text = textOf(value)
  if (Buffer.byteLength(text) > FILE_BYTES_MAX) throw new LedgerError(`${path} would be too large to be read again`)
  makeDirectories(dirname(path))
  const draft = join(dirname(path), `.${basename(path)}.${randomSuffix()}.draft`)
  try {
    await writeFile(draft, text, { flush: true })
    await unlessBusy(() => rename(draft, path))
  } finally {
    await rm(draft, { force: true })
  }
}

/** Each item of a field takes one line. */
function textOf(value: object): string {
  const lines = (items: readonly string[], indent: string) => `\n${indent}  ${items.join(`,\n${indent}  `)}\n${indent}`
  const fields = (of: object, valueText: (item: unknown) => string) =>
    Object.entries(of).flatMap(([name, item]) =>
      item === undefined ? [] : `${JSON.stringify(name)}: ${valueText(item)}`,
    )
  const inLine = (item: unknown) => JSON.stringify(item)
  const fieldText = (field: unknown): string => {
    if (inLine(field).length <= 100 || typeof field !== 'object') return inLine(field)
    return Array.isArray(field) ? `[${lines(field.map(inLine), '  ')}]` : `{${lines(fields(field!, inLine), '  ')}}`
  }
  return `{${lines(fields(value, fieldText), '')}}\n`
}

async function unlessBusy<T>(call: () => Promise<T>): Promise<T> {
  for (let retries = BUSY.retries; ; retries--) {
    try {
      return await call()
    } catch (error) {
      if (retries === 0 || !BUSY.codes.includes(systemCodeOf(error))) throw error
    }
    await setTimeout(BUSY.pauseMs)
  }
}

function randomSuffix(): string {
  return randomBytes(4).toString('hex')
}
