import { describe, expect, it } from 'vitest'
import type { Pattern } from '../../../src/world/patterns.ts'
import { re2Patterns } from '../../../src/world/re2-patterns.ts'

const compiled = (pattern: string) => re2Patterns.compile(pattern) as Pattern

describe('a pattern', () => {
  it('matches whole texts', () => {
    const matching = ['orders', 'orders-1', 'my-orders'].filter((text) => compiled('orders(-[0-9])?').matches(text))
    expect(matching).toEqual(['orders', 'orders-1'])
  })

  it('that is invalid gets an error with the reason', () => {
    expect(['a[', '(?=a)', 'a{1001}'].map(re2Patterns.compile)).toEqual([
      ...['missing closing ]', 'invalid or unsupported Perl syntax', 'invalid repeat count'],
    ])
  })

  it('is matched quickly where a backtracking engine would not finish', () => {
    expect(compiled('(a+)+b').matches('a'.repeat(10_000))).toBe(false)
  })
})
