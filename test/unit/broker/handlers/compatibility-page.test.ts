/** `docs/reference/compatibility.md` has every API that is served. `npx vitest run compatibility-page -u` rewrites its table. */

import { it } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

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

it('the page about compatibility lists every API with its versions', () =>
  expectParts('reference/compatibility.md', { apis }))
