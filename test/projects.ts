/** The projects of the test suite, shared by `vitest.config.ts` and `vitest.thorough.config.ts`. */

import { builtModules } from './built-modules.ts'

export interface ProjectOptions {
  /** Vitest's mode; see `built-modules.ts`. */
  readonly mode: string
  /** Test files to leave out. */
  readonly exclude?: readonly string[]
  /** Replaces the timeout of each project. */
  readonly timeoutMs?: number
}

/**
 * For projects with many files. Modules have no state, so the files that a worker runs can share them. Loading them again
 * for each file would take longer than most tests.
 */
const shared = { isolate: false }
/** For projects that run Apache Kafka. */
const quickJava = { globalSetup: ['test/compatibility/quick-java.ts'] }

const PROJECTS = [
  { name: 'unit', include: ['test/unit/**/*.test.ts'], testTimeout: 120_000, ...shared },
  // Its files replace Node's APIs, so they share their workers with no others.
  { name: 'application', include: ['test/application/**/*.test.ts'], testTimeout: 120_000 },
  { name: 'architecture', include: ['test/architecture.test.ts'], testTimeout: 300_000 },
  { name: 'conformance', include: ['test/conformance/**/*.test.ts'], testTimeout: 60_000 },
  { name: 'properties', include: ['test/properties/**/*.test.ts'], testTimeout: 120_000, ...shared },
  { name: 'chaos', include: ['test/chaos/**/*.test.ts'], testTimeout: 300_000, ...shared },
  {
    name: 'compatibility',
    include: ['test/compatibility/**/*.test.ts'],
    testTimeout: 120_000,
    ...shared,
    ...quickJava,
  },
  { name: 'twin', include: ['test/twin/**/*.test.ts'], testTimeout: 300_000, ...quickJava },
  { name: 'cli', include: ['test/cli/**/*.test.ts'], testTimeout: 180_000, ...shared },
  { name: 'package', include: ['test/package/*.test.ts'], testTimeout: 300_000 },
  { name: 'lab', include: ['test/lab/**/*.test.ts'], testTimeout: 120_000 },
  { name: 'released', include: ['test/released/*.test.ts'], testTimeout: 120_000 },
  { name: 'examples', include: ['test/examples/**/*.test.ts', 'examples/**/*.test.ts'], testTimeout: 120_000 },
]

const workers = {
  setupFiles: ['test/setup.ts'],
  // Simulations create many short-lived objects.
  execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=64'],
  // Node parses these certificates at every start, which takes 60 ms, and the tests start hundreds of processes.
  // Only npm needs them: `test/support/processes/packed.ts` restores the variable.
  env: {
    NODE_EXTRA_CA_CERTS: '',
    SAMSA_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
    // Otherwise the campaigns that tests start would print annotations in CI.
    GITHUB_ACTIONS: '',
  },
}

export function projects({ mode, exclude = [], timeoutMs }: ProjectOptions) {
  return PROJECTS.map((project) => {
    const testTimeout = timeoutMs ?? project.testTimeout
    return {
      plugins: builtModules(mode),
      test: {
        ...project,
        ...workers,
        exclude: ['**/node_modules/**', ...exclude],
        testTimeout,
        hookTimeout: testTimeout,
      },
    }
  })
}
