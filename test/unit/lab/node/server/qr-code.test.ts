import { stripVTControlCharacters } from 'node:util'
import { encode } from 'uqr'
import { expect, test } from 'vitest'
import { qrCodeOf } from '../../../../../src/lab/node/server/qr-code.ts'

test('each line of text shows two rows of a QR code, dark on light, with a border', () => {
  const link = 'http://192.0.2.7:8080/'
  const lines = qrCodeOf(link).trimEnd().split('\n')
  const rows = lines.flatMap((line) => {
    // Black on white, whatever the colours of the terminal are.
    expect(line).toContain('[38;5;16;48;5;231m')
    return ['▀█', '▄█'].map((dark) => [...stripVTControlCharacters(line)].map((block) => dark.includes(block)))
  })
  const { data } = encode(link, { border: 4 })
  expect(rows.slice(0, data.length)).toEqual(data)
  expect(rows.slice(data.length).flat()).not.toContain(true)
  expect(rows.slice(0, 4).flat()).not.toContain(true)
})
