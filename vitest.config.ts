import { defineConfig } from 'vitest/config'
import { suite } from './test/projects.ts'
import { slowTests } from './test/slow-tests.ts'

// Many tests wait for other programs, so it takes four workers to keep two cores busy.
export default defineConfig(({ mode }) => ({ test: { maxWorkers: 4, ...suite({ mode, exclude: slowTests }) } }))
