/** Which cells `--only` and `--shard` choose. */

import { createHash } from 'node:crypto'
import { isFindingId, leadsToId, namesCell } from '../../../../verdicts/findings/finding-id.ts'
import type { Cell } from '../../../../verdicts/sites/site-table.ts'
import type { ServiceTest } from '../service-test.ts'

type Choice = Pick<ServiceTest, 'only' | 'shard'>

export function chosenIds({ only = [] }: Choice): readonly string[] {
  return only.filter(isFindingId)
}

/** Whether an id of `--only` needs this cell. */
export function isNamed(test: Choice, cell: Cell): boolean {
  return chosenIds(test).some((id) => namesCell(id, cell) || leadsToId(id, cell))
}

/** The warm-ups of two shards may show different sites, so the position of a cell cannot decide. */
export function isOfShard({ shard }: Choice, cell: Cell): boolean {
  if (shard === undefined) return true
  return createHash('sha256').update(keyOfCell(cell)).digest().readUInt32BE() % shard.count === shard.index - 1
}

export function keyOfCell({ site, fault, error, isExecuted }: Cell): string {
  return JSON.stringify([site, fault, error, isExecuted])
}
