import { expect, test } from 'vitest'
import { parseBody } from '../../../../src/services/registry/node/json-body.ts'

const text = '{"doc":"Größe \\" [{"}'

test.each([
  ['UTF-8', Buffer.from(text), undefined],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`), undefined],
  ['UTF-8 that is declared as Latin-1', Buffer.from(text), 'text/plain; charset=ISO-8859-1'],
  ['declared Latin-1', Buffer.from(text, 'latin1'), 'application/json; charset="ISO-8859-1"'],
  ['UTF-16 with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le'), undefined],
  ['big-endian UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le').swap16(), 'application/json; charset=utf-8'],
])('a body in %s is read exactly', (_, bytes, contentType) => {
  expect(parseBody(bytes, contentType)).toEqual({ doc: 'Größe " [{' })
})

test.each([undefined, 'application/json; charset=utf-8'])('a Latin-1 body of the type %s is refused', (contentType) => {
  expect(() => parseBody(Buffer.from(text, 'latin1'), contentType)).toThrow('the body is not valid UTF-8')
})
