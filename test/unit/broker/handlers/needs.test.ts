import { expect, it } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

const handlers = [...new Set([...handlersOf('broker').values(), ...handlersOf('controller').values()])]

it('every handler declares the permissions that it needs, or why it needs none', () => {
  const silent = handlers.filter(({ needs: { required = [], perResource = [], openBecause = '' } }) => {
    const isGuarded = required.length + perResource.length > 0
    return isGuarded === (openBecause !== '')
  })
  expect(silent.map(({ api }) => api.name)).toEqual([])
})

it('only the handshake and the metrics of clients are open to everybody', () => {
  const open = handlers.filter(({ needs }) => needs.openBecause !== undefined).map(({ api }) => api.name)
  expect(open.filter((name) => !/^(ApiVersions|Sasl\w+|GetTelemetrySubscriptions|PushTelemetry)$/.test(name))).toEqual(
    [],
  )
})

it('the page about permissions has the declarations', () => {
  const words = (permission: string): string => permission.split(':').reverse().join(' on ')
  const rows = handlers
    .filter(({ needs }) => needs.openBecause === undefined)
    .sort((a, b) => a.api.key - b.api.key)
    .map((handler) => {
      const { api, needs } = handler
      const required = (needs.required ?? []).map((each) => {
        if (typeof each === 'string') return words(each)
        return `${words(each.permission)}${each.or ? ` or ${words(each.or)}` : ''}${each.condition ? ` (${each.condition})` : ''}`
      })
      const isSecond = handlersOf('broker').has(api.key) && handlersOf('broker').get(api.key) !== handler
      const name = isSecond ? `${api.name} (controller)` : api.name
      return [name, required.join(', '), (needs.perResource ?? []).map(words).join(', ')]
    })
  // APIs with the same needs share a row.
  const shared = new Map<string, string[]>()
  for (const [name, ...needs] of rows) {
    const key = needs.join('|')
    shared.set(key, [...(shared.get(key) ?? []), name!])
  }
  const merged = [...shared].map(([needs, names]) => [...needs.split('|'), names.join(', ')])
  return expectParts('reference/permissions.md', {
    needs: () => markdownTable(['for the request', 'for each resource', 'APIs'], merged),
  })
})
