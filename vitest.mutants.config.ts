import { defineConfig } from 'vitest/config'
import { builtModules } from './test/built-modules.ts'

/** Every mutant, where `npm test` hunts a few of them. */
export default defineConfig(({ mode }) => ({
  plugins: builtModules(mode),
  test: {
    maxWorkers: 2,
    include: ['test/chaos/mutants.test.ts'],
    env: { SAMSA_MUTANTS: process.env['SAMSA_MUTANTS'] ?? '.' },
    testTimeout: 900_000,
  },
}))
