import { defineConfig } from 'vitest/config'
import { projects } from './test/projects.ts'
import { slowTests } from './test/slow-tests.ts'

export default defineConfig(({ mode }) => ({
  test: {
    // Many tests wait for other programs, so it takes four workers to keep two cores busy.
    maxWorkers: 4,
    projects: projects({ mode, exclude: slowTests }),
  },
}))
