/** One source gets the same finding in the simulator and in real time, whatever its columns are called. */

import { afterAll, expect, test } from 'vitest'
import { modes } from '../../../../tools/tester/modes/search.ts'
import { headingsIn } from '../../../../tools/tester/properties.ts'
import { Searcher } from '../../../../tools/tester/searcher.ts'
import { plainDesign, plainStep, type Step } from '../../../../tools/tester/services/design.ts'
import { amount } from '../../../support/amount.ts'
import { withoutPostgres } from '../../../support/processes/postgres.ts'

const invoice = plainStep('send', 'invoices')
const charge = { ...plainStep('call', 'charges'), bug: 'no-key' } as const
const counting = (column: string) => plainDesign([plainStep('add-to-order', 'customers', column)])
const withEntities = (kind: string, bug: NonNullable<Step['bug']>) => ({
  ...plainDesign([{ ...plainStep(kind, 'carts'), bug }]),
  hasEntities: true,
})

const table = [
  [
    'a failed price lookup gives an invoice of 0',
    { ...plainDesign([invoice]), asksPrice: true, bug: 'default-price' },
    'refuse',
    'WRONG VALUE',
  ],
  ['a bank is charged twice', plainDesign([charge, invoice]), 'kill-after', 'DOUBLED'],
  ['the column visits counts twice', counting('visits'), 'kill-after', 'WRONG VALUE'],
  ['the column entries counts twice', counting('entries'), 'kill-after', 'WRONG VALUE'],
  ['a sum is only in memory', withEntities('add-to-order', 'in-memory'), 'kill-after', 'WRONG VALUE'],
  ['a former owner writes an old state', withEntities('upsert', 'no-version'), 'outlast-session', 'WRONG VALUE'],
] as const

const searchers = modes.map((mode) => new Searcher(mode))
afterAll(() => Promise.all(searchers.map((searcher) => searcher.close())))

test.for(amount([...table], table.slice(1, 3)))(
  'both modes find that %s',
  async ([flaw, design, fault, heading], { skip }) => {
    skip(...withoutPostgres)
    skip(process.platform === 'win32', 'the service is started with env')
    const trials = await Promise.all(searchers.map((searcher) => searcher.search({ design, flaw }, [fault])))
    expect(trials.flatMap(({ problems }) => problems)).toEqual([])
    expect(trials.map(({ runs }) => headingsIn(runs))).toEqual([[heading], [heading]])
  },
)
