/** `docs/reference/compatibility.md` has every API, and the result of Apache's tests. `npx vitest run compatibility-page -u` rewrites both. */

import { expect, it } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { readList } from '../../../../tools/apache-suite/list.ts'
import { readLastRun, resultRows, totals } from '../../../../tools/apache-suite/summary.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'
import { pathOf, read } from '../../../support/source-tree.ts'

function apis(): string {
  const clients = handlersOf('broker')
  const controllers = handlersOf('controller')
  const all = [...new Map([...clients, ...controllers])].sort(([a], [b]) => a - b)
  const table = (servedBy: string, isListed: (key: number) => boolean): string => {
    const rows = all
      .filter(([key]) => isListed(key))
      .map(([key, { api }]) => {
        const { min, max } = api.versions
        return [api.name, String(key), min === max ? String(min) : `${min} to ${max}`]
      })
    return markdownTable([`served by ${servedBy}`, 'key', 'versions'], rows)
  }
  return [
    table('brokers', (key) => !controllers.has(key)),
    table('brokers and controllers', (key) => clients.has(key) && controllers.has(key)),
    table('controllers', (key) => !clients.has(key)),
  ].join('')
}

const suite = () => markdownTable(['test methods', 'number'], resultRows(readLastRun(), readList()))

it("the page about compatibility has every API with its versions, and the result of Apache's tests", () =>
  expectParts('reference/compatibility.md', { apis, suite }))

const { all, passed } = totals(readLastRun(), readList())

it.for([
  ['README.md', /passes [\d,]+ of the [\d,]+ /, `passes ${passed} of the ${all} `],
  ['README.ko.md', /[\d,]+개 중 [\d,]+개를 통과/, `${all}개 중 ${passed}개를 통과`],
] as const)('%s has the same counts', async ([path, place, counts]) => {
  const { text } = read(path)
  expect(text).toMatch(place)
  await expect(text.replace(place, counts)).toMatchFileSnapshot(pathOf(path))
})
