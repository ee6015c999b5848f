/** The members of a JSON object, against `JSON.parse`. */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { jsonMembers } from '../../../src/record-files/json-members.ts'

const tricky = fc.string({ unit: fc.constantFrom('\\', '"', ',', ':', '{', '}', '[', ']', ' ', '\n', 'é') })

test('names and values come back whole, whatever quotes, backslashes and brackets they have', () => {
  const values = fc.oneof(tricky, fc.array(tricky), fc.dictionary(tricky, tricky), fc.jsonValue({ maxDepth: 1 }))
  return fc.assert(
    fc.property(fc.dictionary(tricky, values), fc.constantFrom('', ' ', '\t'), (object, indent) => {
      const text = JSON.stringify(object, undefined, indent)
      const members = jsonMembers(text).map(({ name, source }) => [name, JSON.parse(source)])
      expect(members).toEqual(Object.entries(JSON.parse(text)))
    }),
  )
})
