import { expect, it } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'

const handlers = [...new Set([...handlersOf('broker').values(), ...handlersOf('controller').values()])]

it('every handler declares the permissions that it needs, or why it needs none', () => {
  const silent = handlers.filter(({ needs: { required = [], perResource = [], openBecause = '' } }) => {
    const isGuarded = required.length + perResource.length > 0
    return isGuarded === (openBecause !== '')
  })
  expect(silent.map(({ api }) => api.name)).toEqual([])
})

it('only the handshake is open to everybody', () => {
  const open = handlers.filter(({ needs }) => needs.openBecause !== undefined).map(({ api }) => api.name)
  expect(open.filter((name) => !/^(ApiVersions|Sasl\w+)$/.test(name))).toEqual([])
})
