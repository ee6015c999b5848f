/**
 * Runs the tests that `npm test` samples or leaves out, in full.
 *
 * These are all random draws and simulated seeds, most tests with Apache Kafka, and every documented command and example.
 * Arguments go to vitest: `npm run test:long thorough apache-tools` runs one file. Takes about half an hour.
 */

import { runVitest } from './program.ts'

process.exitCode = await runVitest('vitest.thorough.config.ts', process.argv.slice(2))
