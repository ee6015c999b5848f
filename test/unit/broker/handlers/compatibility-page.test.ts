/** `docs/reference/compatibility.md` has every API that is served. `npx vitest run compatibility-page -u` rewrites its table. */

import { it } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

function apis(): string {
  const clients = handlersOf('broker')
  const controllers = handlersOf('controller')
  const all = new Map([...clients, ...controllers])
  const rows = [...all]
    .sort(([a], [b]) => a - b)
    .map(([key, { api }]) => {
      const { min, max } = api.versions
      const where = [clients.has(key) ? 'brokers' : '', controllers.has(key) ? 'controllers' : ''].filter(Boolean)
      return [api.name, String(key), min === max ? String(min) : `${min} to ${max}`, where.join(', ')]
    })
  return markdownTable(['API', 'key', 'versions', 'served by'], rows)
}

it('the page about compatibility lists every API with its versions', () =>
  expectParts('reference/compatibility.md', { apis }))
