/**
 * `import 'samsa/jest'` or `require('samsa/jest')` adds the matchers for clusters and simulated runs, with their types
 * for `@types/jest`. Import it in the test file, or list it in jest's `setupFilesAfterEnv`.
 */

import { createRequire } from 'node:module'
import { type SamsaMatchers, samsaMatchers, type Verdict } from './matchers.ts'

export type { ExpectedContent, ExpectedRecord } from '../../cluster/topics/expected-record.ts'
export type { SamsaMatchers } from './matchers.ts'

declare global {
  // biome-ignore lint/style/noNamespace: `@types/jest` declares the matchers in this namespace.
  namespace jest {
    // biome-ignore lint/complexity/noBannedTypes: an interface is merged only with the same type parameters.
    interface Matchers<R, T = {}> extends SamsaMatchers<R> {}
  }
}

interface MatcherState {
  readonly utils: { diff(expected: unknown, received: unknown): string | null }
}

type Matcher = (this: MatcherState, ...args: unknown[]) => Verdict | Promise<Verdict>

interface Expect {
  extend(matchers: Readonly<Record<string, Matcher>>): void
}

/** Jest shows only the message, so the diff is appended to it. */
function withDifference(matcher: Matcher): Matcher {
  return function (this: MatcherState, ...args) {
    const verdict = matcher.apply(this, args)
    return verdict instanceof Promise ? verdict.then((later) => shown(this, later)) : shown(this, verdict)
  }
}

function shown({ utils }: MatcherState, { pass, message, actual, expected }: Verdict): Verdict {
  const difference = (): string => (expected === undefined ? '' : `\n\n${utils.diff(expected, actual) ?? ''}`)
  return { pass, message: () => message() + difference() }
}

/** With `injectGlobals: false`, `expect` must be imported. */
function expectOfJest(): Expect {
  const { expect } = globalThis as { readonly expect?: Expect }
  return expect ?? (createRequire(import.meta.url)('@jest/globals') as { readonly expect: Expect }).expect
}

expectOfJest().extend(
  Object.fromEntries(
    Object.entries(samsaMatchers).map(([name, matcher]) => [name, withDifference(matcher as unknown as Matcher)]),
  ),
)
