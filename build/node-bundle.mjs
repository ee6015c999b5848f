/** What the bundles of `command.mjs` and `commonjs.mjs` have in common. Both are made from the compiler's output. */

import { readFile } from 'node:fs/promises'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'

export const dist = fileURLToPath(new URL('../dist', import.meta.url))

export const NODE_BUNDLE = {
  bundle: true,
  platform: 'node',
  format: 'cjs',
  target: 'node20.19',
  packages: 'external',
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
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      const url = `(new URL(${JSON.stringify(specifierOf(folder, path))}, __baseUrl).href)`
      return { contents: (await readFile(path, 'utf8')).replaceAll('import.meta.url', url) }
    })
  },
})
