/** Adds the ledgers of other machines to one. Adding the same ledger twice changes nothing. */

import { SearchFolder } from './folder.ts'
import type { RunRecord } from './records.ts'
import { type LedgerSummary, summaryOf } from './summary.ts'

/**
 * Returns the summary of each search that the sources have, for the build of its latest run. Nothing is written unless every file can
 * be read. @throws {LedgerError}
 */
export async function mergeLedgers(target: string, sources: readonly string[]): Promise<readonly LedgerSummary[]> {
  const copies = []
  for (const source of sources) {
    for (const from of await SearchFolder.allIn(source)) {
      const to = await SearchFolder.named(target, from.name)
      await contentsOf(to)
      copies.push({ to, added: await contentsOf(from) })
    }
  }
  const summaries = new Map<string, LedgerSummary>()
  for (const { to, added } of copies) {
    const own = await contentsOf(to)
    for (const [name, run] of added.runs) if (isLater(run, own.runs.get(name))) await to.writeRun(name, run)
    for (const [id, saved] of added.cases) {
      const kept = own.cases.get(id)
      if (kept === undefined) await to.writeCase(saved)
      else if (saved.note !== undefined && saved.note !== kept.note) await to.writeCase({ ...kept, note: saved.note })
    }
    const { runs, cases } = await contentsOf(to)
    const latest = [...runs.values()].at(-1)
    if (latest !== undefined) summaries.set(to.name, summaryOf(to, [...runs.values()], cases, latest))
  }
  return [...summaries.values()]
}

async function contentsOf(folder: SearchFolder) {
  return { runs: await folder.readRuns(), cases: await folder.readCases() }
}

/** A ledger may have been copied while the run was going on. */
function isLater(run: RunRecord, other: RunRecord | undefined): boolean {
  return other === undefined || run.updatedAt > other.updatedAt
}
