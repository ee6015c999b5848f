import { defineConfig } from 'vitest/config'
import { suite } from './test/projects.ts'

/** All test files, including the slow ones. `npm run test:long thorough` also asks for the full amounts (`test/support/amount.ts`). */
export default defineConfig(({ mode }) => ({
  test: { maxWorkers: 3, globalSetup: ['test/compatibility/quick-java.ts'], ...suite({ mode, hasSlowFiles: true }) },
}))
