import { defineConfig } from 'vitest/config'
import { projects } from './test/projects.ts'

/** All test files, including the slow ones. `npm run test:long thorough` also asks for the full amounts (`test/support/amount.ts`). */
export default defineConfig(({ mode }) => ({
  test: { maxWorkers: 3, projects: projects({ mode, timeoutMs: 900_000 }) },
}))
