/** `npm test` takes a sample of random draws and simulated seeds. `npm run test:long thorough` runs the same tests in full. */

export const isThorough = process.env['SAMSA_THOROUGH'] === '1'

/** Returns the full amount in a thorough run, and the sample otherwise. */
export const amount = <T>(all: T, sample: T): T => (isThorough ? all : sample)

/** Returns all cases in a thorough run, and otherwise one in `n`, starting with the first. */
export const everyNth = <T>(n: number, cases: readonly T[]): T[] =>
  cases.filter((_, index) => index % amount(1, n) === 0)

/** The arguments for vitest's `skip` in a test that the sample leaves out. */
export const onlyThorough = [!isThorough, 'runs only in npm run test:long thorough'] as const
