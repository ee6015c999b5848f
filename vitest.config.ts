import { defineConfig } from 'vitest/config'
import { builtModules } from './test/built-modules.ts'
import { thoroughOnly } from './vitest.thorough.config.ts'

interface Options {
  readonly isolate?: boolean
  readonly globalSetup?: string[]
}

const exclude = ['**/node_modules/**', ...thoroughOnly]

const project = (name: string, include: readonly string[], testTimeout = 30_000, options: Options = {}) => ({
  test: { name, include: [...include], exclude, testTimeout, hookTimeout: testTimeout, ...options },
})

/**
 * For projects of many files. Modules have no state, so the files that a worker runs can share them; to load them anew for
 * each takes longer than most tests.
 */
const shared: Options = { isolate: false }
/** For projects that run Apache Kafka. */
const quickJava: Options = { globalSetup: ['test/compatibility/quick-java.ts'] }

export default defineConfig(({ mode }) => ({
  test: {
    // Of two cores vitest would use one.
    maxWorkers: 3,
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
