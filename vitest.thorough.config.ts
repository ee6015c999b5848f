import { defineConfig } from 'vitest/config'
import { builtModules } from './test/built-modules.ts'

/** What takes long because it starts Apache Kafka or other large programs; `npm test` has other tests with them. */
const withApache: readonly string[] = [
  ...['apache-administration', 'apache-boots', 'apache-broker-joins', 'apache-cleaned-logs', 'apache-cluster-tools'],
  ...['apache-compaction', 'apache-format', 'apache-groups-tool', 'apache-metadata', 'apache-mirror', 'apache-offsets'],
  ...['apache-reassignment', 'apache-replicates', 'apache-snapshots', 'apache-transactions', 'new-groups'],
  ...['apache-listeners', 'apache-properties', 'apache-registry', 'apache-settings', 'apache-tools', 'apache-uses'],
  ...['joins-apache', 'other-machines', 'serializers'],
].map((name) => `test/compatibility/${name}.test.ts`)

/** What `npm test` leaves out: those, and tests that start one process after the other. */
export const thoroughOnly: readonly string[] = [
  ...withApache,
  ...['bench', 'chaos', 'readme', 'replay', 'up-cluster'].map((name) => `test/cli/${name}.test.ts`),
  'test/compatibility/cluster.test.ts',
  'test/examples/bug-your-users-will-find.test.ts',
  'test/examples/examples.test.ts',
  'test/package/types.test.ts',
]

/** Tests that draw or simulate much, with all of what `npm test` takes a share of (`test/amount.ts`), and those above. */
export default defineConfig(({ mode }) => ({
  plugins: builtModules(mode),
  test: {
    maxWorkers: 2,
    include: [
      ...['test/properties/**/*.test.ts', 'test/chaos/correct-broker.test.ts', 'test/chaos/determinism.test.ts'],
      'test/chaos/browser.test.ts',
      'test/chaos/services.test.ts',
      ...['test/lab/every-lesson.test.ts', 'test/unit/lab/lessons.test.ts', 'test/unit/lab/any-script.test.ts'],
      ...thoroughOnly,
    ],
    globalSetup: ['test/compatibility/quick-java.ts'],
    env: { SAMSA_THOROUGH: '1' },
    testTimeout: 600_000,
    hookTimeout: 120_000,
  },
}))
