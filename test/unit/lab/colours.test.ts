/** The page's palette, in both themes: text has WCAG's contrast, and colours that carry meaning stay apart for the colour-blind. */

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'

type Vector = readonly number[]

const css = readFileSync(new URL('../../../src/lab/page/styles/base.css', import.meta.url), 'utf8')

/** Rows of matrices on linear RGB, at full severity. Machado, Oliveira and Fernandes, 2009. */
const visions: Readonly<Record<string, Vector>> = {
  'full colour vision': [1, 0, 0, 0, 1, 0, 0, 0, 1],
  protanopia: [0.152, 1.053, -0.205, 0.115, 0.786, 0.099, -0.004, -0.048, 1.052],
  deuteranopia: [0.367, 0.861, -0.228, 0.28, 0.673, 0.047, -0.012, 0.043, 0.969],
  tritanopia: [1.256, -0.077, -0.179, -0.078, 0.931, 0.148, 0.005, 0.691, 0.304],
}
/** To XYZ, relative to the white point D65. */
const toXyz = [0.4339, 0.376, 0.19, 0.2126, 0.7152, 0.0722, 0.018, 0.109, 0.873]

function times(matrix: Vector, colour: Vector): Vector {
  const dot = (row: number) => colour.reduce((sum, value, column) => sum + value * matrix[3 * row + column]!, 0)
  return [0, 1, 2].map((row) => Math.min(1, Math.max(0, dot(row))))
}

function cielab(colour: Vector): Vector {
  const [x = 0, y = 0, z = 0] = times(toXyz, colour).map((t) => (t > 0.008856 ? Math.cbrt(t) : 7.787 * t + 16 / 116))
  return [116 * y - 16, 500 * (x - y), 200 * (y - z)]
}

describe.for(['light', 'dark'])('the %s theme', (theme) => {
  const colourOf = (name: string): Vector => {
    const hex = new RegExp(`--${name}: .*`)
      .exec(css)![0]
      .match(/(?<=#)\w{6}/g)!
      .at(theme === 'light' ? 0 : -1)!
    return [...Buffer.from(hex, 'hex')].map((byte) =>
      byte <= 10 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4,
    )
  }
  const fills = [0, 1, 2, 3, 4, 5].map((index) => `colour-${index}`)
  const keys = [0, 1, 2, 3, 4, 5].map((index) => `key-${index}`)
  const topics = [0, 1, 2, 3, 4].map((index) => `topic-${index}`)

  test('has a contrast of 4.5 for all text', () => {
    const texts = ['text', 'quiet', 'accent', 'fault', 'leader', ...topics]
    for (const pair of [
      ...texts.flatMap((text) => [
        [text, 'panel'],
        [text, 'ground'],
      ]),
      ...[...fills, ...keys].map((fill) => ['ink', fill]),
    ]) {
      const luminances = pair.map((name) => times(toXyz, colourOf(name))[1]! + 0.05)
      expect.soft(Math.max(...luminances) / Math.min(...luminances), pair.join(' on ')).toBeGreaterThanOrEqual(4.5)
    }
  })

  // A distance of about 2 in CIELAB is just noticeable.
  test.for(Object.keys(visions))('keeps keys, epochs, and kinds of messages, 15 apart with %s', (vision) => {
    for (const names of [keys, fills.slice(0, 4), ['text', 'accent', 'read', 'fault']]) {
      for (const pair of names.flatMap((one, index) => names.slice(index + 1).map((other) => [one, other]))) {
        const [one, other] = pair.map((name) => cielab(times(visions[vision]!, colourOf(name))))
        expect
          .soft(Math.hypot(...one!.map((value, axis) => value - other![axis]!)), pair.join(' and '))
          .toBeGreaterThanOrEqual(15)
      }
    }
  })
})
