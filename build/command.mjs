/**
 * Bundles the broker and the client commands from the compiler's output into `dist/command`, for `bin/samsa.js`. A broker
 * consists of about 600 modules, and Node takes more than twice as long to start it from single files. Each command still
 * loads only the chunks that it needs.
 */

import { readdir, readFile, rm } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'

const dist = fileURLToPath(new URL('../dist', import.meta.url))
const outdir = join(dist, 'command')
const fromOutdir = (path) => relative(outdir, path).replaceAll('\\', '/')

/** Leaves out the commands that `bin/samsa.js` never runs from the bundle, and with them the simulator. */
const withoutOtherCommands = {
  name: 'without other commands',
  setup({ onResolve }) {
    onResolve(
      { filter: /\/(bench|chaos|compare|demo|grade|lab|merge|mutants|replay|verify)\.js$/ },
      ({ kind, path, resolveDir }) => {
        if (kind !== 'dynamic-import') return undefined
        return { path: fromOutdir(join(resolveDir, path)), external: true }
      },
    )
  },
}

/** Keeps `import.meta.url` pointing at the original module, so that it finds its workers and other files. */
const originalUrls = {
  name: 'original URLs',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      const original = JSON.stringify(fromOutdir(path))
      const source = await readFile(path, 'utf8')
      return { contents: source.replaceAll('import.meta.url', `(new URL(${original}, import.meta.url).href)`) }
    })
  },
}

const { metafile } = await build({
  entryPoints: [join(dist, 'cli/main.js')],
  outdir,
  bundle: true,
  splitting: true,
  platform: 'node',
  format: 'esm',
  target: 'node20.19',
  packages: 'external',
  // Names stay, for stack traces.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 120,
  metafile: true,
  logLevel: 'warning',
  plugins: [withoutOtherCommands, originalUrls],
})

// The names of chunks contain a hash, so old ones would pile up.
const written = new Set(Object.keys(metafile.outputs).map((path) => basename(path)))
for (const name of await readdir(outdir)) if (!written.has(name)) await rm(join(outdir, name))
