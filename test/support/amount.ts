/** `npm test` takes a sample of random draws and simulated seeds. `npm run test:long thorough` runs the same tests in full. */

const isThorough = process.env['SAMSA_THOROUGH'] === '1'

/** Returns the full amount in a thorough run, and the sample otherwise. */
export const amount = <T>(all: T, sample: T): T => (isThorough ? all : sample)
