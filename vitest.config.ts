import { defineConfig } from 'vitest/config'
import { parseCLI } from 'vitest/node'
import { suite } from './test/projects.ts'

const { filter } = parseCLI(['vitest', ...process.argv.slice(2)], { allowUnknownOptions: true })

/** The slow files are left out, unless the command line selects files. */
export default defineConfig(({ mode }) => ({
  // Many tests wait for other programs, so it takes four workers to keep two cores busy.
  test: { maxWorkers: 4, ...suite({ mode, hasSlowFiles: filter.length > 0 }) },
}))
