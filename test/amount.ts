/**
 * How much is drawn and simulated: `npm test` takes a share, so that it stays short; `npm run test:long thorough` runs the same tests
 * with all of it.
 */

const isThorough = process.env['SAMSA_THOROUGH'] === '1'

export const amount = (all: number, share: number): number => (isThorough ? all : share)
