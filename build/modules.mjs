/**
 * Bundles the compiler's modules into the few that ship, because Node takes three times as long to load single files.
 *
 * Each entry point is replaced by its bundle. The code that they share goes to `dist/chunks` and `dist/core`, so a process has one
 * copy of each class. The other modules stay in `dist` for the tests, and `dist/.npmignore` keeps them out of the package.
 */

import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { build } from 'esbuild'
import { coreEntry, separateCore } from './core-chunks.mjs'
import { dist, NODE_BUNDLE, pinnedFastCheck, specifierOf } from './node-bundle.mjs'
import { exportedFiles, read, relativePathsIn } from './output-files.mjs'

/** Stands for the path from an output to `dist`, which is known only after the bundling. */
const DIST = '__path_to_dist__'

/** The modules that are loaded by their paths: the command, workers, child processes, and what those load. */
const PROGRAMS = [
  'bench/clients/driver-process.js',
  'bench/clients/drivers/confluent.js',
  'bench/clients/drivers/kafkajs.js',
  'bench/clients/drivers/platformatic.js',
  'bench/image/controller-process.js',
  'bench/load/load-process.js',
  'bench/sustained/generator/generator-process.js',
  'bench/targets/minimal-path.js',
  'campaign/workers/worker.js',
  'cli/cached-bundle.js',
  'cli/main.js',
  'course/assignments/consumer/simulation.js',
  'course/broker/project/project-process.js',
  'course/checker/checker-process.js',
  'course/checker/checker-thread.js',
  'course/checker/watchdog.js',
  'course/exam/paper-worker.js',
  'course/lectures/lecture-worker.js',
  'lab/node/grade/grading-worker.js',
  'properties/runner/worker.js',
  'real/decompression/worker.js',
  'real/processes/isolation/connections/guard-thread.js',
  'real/processes/isolation/connections/heir-process.js',
  'services/registry/node/formats/xml-worker.js',
  // It is not run by its path, but its hash identifies the build of a shard.
  'service-tests/live/rounds/hashed-code.js',
  'service-tests/simulated/campaign/worker.js',
  'service-tests/simulated/outside/databases/real/bridge-worker.js',
  'service-tests/simulated/outside/databases/real/keeper-process.js',
  'service-tests/simulated/outside/postgres/migration-process.js',
]

/** Keeps `import.meta.url` pointing at the original module, whichever file of the bundle has the code. */
const originalUrls = {
  name: 'original URLs',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      const source = read(path)
      if (!source.includes('import.meta.url')) return undefined
      const url = `(new URL(${JSON.stringify(`${DIST}/${relative(dist, path).replaceAll('\\', '/')}`)}, import.meta.url).href)`
      return { contents: source.replaceAll('import.meta.url', url) }
    })
  },
}

const exported = new Set(exportedFiles().filter((file) => file.endsWith('.js')))
const entries = [...exported, ...PROGRAMS.map((path) => join('dist', path))]
const { outputFiles } = await build({
  ...NODE_BUNDLE,
  format: 'esm',
  splitting: true,
  // The others would only gain an import of the bundler's own functions.
  entryPoints: entries.filter((file) => relativePathsIn(file).length > 0),
  stdin: coreEntry(),
  outdir: dist,
  outbase: dist,
  chunkNames: 'chunks/[name]-[hash]',
  // A comment then names the source of each part, for those who follow a stack trace.
  minifyWhitespace: false,
  minifySyntax: false,
  lineLimit: 0,
  allowOverwrite: true,
  write: false,
  plugins: [originalUrls, pinnedFastCheck],
})
mkdirSync(join(dist, 'chunks'))
for (const { path, text } of await separateCore(outputFiles)) {
  writeFileSync(path, text.replaceAll(`${DIST}/`, `${specifierOf(dirname(path), dist).replace(/\/$/, '')}/`))
}
const shipped = ['chunks/*.js', ...entries.map((file) => relative('dist', file).replaceAll('\\', '/'))]
writeFileSync(join(dist, '.npmignore'), ['*.js', ...shipped.map((path) => `!/${path}`), ''].join('\n'))
