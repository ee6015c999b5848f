import { defineConfig } from 'vitest/config'
import { builtModules } from './test/built-modules.ts'
import { workerSettings } from './test/workers.ts'
import { thoroughOnly } from './vitest.thorough.config.ts'

interface Options {
  readonly isolate?: boolean
  readonly globalSetup?: string[]
}

const exclude = ['**/node_modules/**', ...thoroughOnly]

const project = (name: string, include: readonly string[], testTimeout = 30_000, options: Options = {}) => ({
  test: { name, include: [...include], exclude, testTimeout, hookTimeout: testTimeout, ...workerSettings, ...options },
})

/**
 * For projects with many files. Modules have no state, so the files that a worker runs can share them. Loading them again
 * for each file would take longer than most tests.
 */
const shared: Options = { isolate: false }
/** For projects that run Apache Kafka. */
const quickJava: Options = { globalSetup: ['test/compatibility/quick-java.ts'] }

export default defineConfig(({ mode }) => ({
  test: {
    // Many tests wait for other programs, so it takes four workers to keep two cores busy.
    maxWorkers: 4,
    projects: [
      project('unit', ['test/unit/**/*.test.ts', 'test/architecture.test.ts'], 30_000, shared),
      project('conformance', ['test/conformance/**/*.test.ts']),
      project('properties', ['test/properties/**/*.test.ts'], 120_000, shared),
      project('chaos', ['test/chaos/**/*.test.ts'], 300_000, shared),
      project('compatibility', ['test/compatibility/**/*.test.ts'], 120_000, { ...shared, ...quickJava }),
      project('twin', ['test/twin/**/*.test.ts'], 300_000, quickJava),
      project('cli', ['test/cli/**/*.test.ts'], 180_000, shared),
      project('package', ['test/package/*.test.ts'], 300_000),
      project('lab', ['test/lab/**/*.test.ts'], 120_000),
      project('released', ['test/released/*.test.ts'], 120_000),
      project('examples', ['test/examples/**/*.test.ts', 'examples/**/*.test.ts'], 120_000),
    ].map((each) => ({ ...each, plugins: builtModules(mode) })),
  },
}))
