/** What the bundles of `command.mjs` and `commonjs.mjs` have in common. Both are made from the compiler's output. */

import { readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

export const dist = fileURLToPath(new URL('../dist', import.meta.url))

export const NODE_BUNDLE = {
  bundle: true,
  platform: 'node',
  format: 'cjs',
  target: 'node20.19',
  packages: 'external',
  // Every start reads the whole script. Names stay, for stack traces.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 120,
  logLevel: 'warning',
}

/** The specifier with which a module in `folder` imports the file. */
export const specifierOf = (folder, file) => `./${relative(folder, file).replaceAll('\\', '/')}`

/**
 * Keeps `import.meta.url` pointing at the original module, so that it finds its workers and other files. The bundle must
 * define `__baseUrl` as the URL of a file in `folder`.
 */
export const originalUrls = (folder) => ({
  name: 'original URLs',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8')
      if (!source.includes('import.meta.url')) return undefined
      const url = `(new URL(${JSON.stringify(specifierOf(folder, path))}, __baseUrl).href)`
      return { contents: source.replaceAll('import.meta.url', url) }
    })
  },
})

/**
 * Gives the properties the package's own version of fast-check, because another version may draw other cases from the same seed. It
 * has an alias, so that `fast-check` stays the user's copy, whose arbitraries `samsa/fast-check` must match.
 */
export const pinnedFastCheck = {
  name: 'pinned fast-check',
  setup({ onResolve }) {
    onResolve({ filter: /^fast-check$/ }, ({ importer }) =>
      importer.startsWith(join(dist, 'properties') + sep) ? { path: 'fast-check-pinned', external: true } : undefined,
    )
  },
}
