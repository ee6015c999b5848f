/**
 * Builds the lab as one file that needs no server: `dist/lab/lab.html`. It fails if the page names a place in the source
 * that does not exist, or outgrows its size. With `--watch` (`npm run lab`) it builds again after each change in `src`.
 */

import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, watch, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build, transform } from 'esbuild'

const COMPRESSED_BYTES_MAX = 700_000
const STYLES = [
  'styles/base',
  'styles/stage',
  'styles/exhibit',
  'styles/panels',
  'styles/lesson',
  'styles/task',
  'picture/picture',
  'failure/failure',
  'styles/modes',
]

const root = new URL('../', import.meta.url)
const target = new URL('dist/lab/lab.html', root)
const read = (path) => readFileSync(new URL(path, root), 'utf8')

async function checkCodePlaces() {
  const table = 'src/lab/explanations/code-places.ts'
  const { code } = await transform(read(table), { loader: 'ts' })
  const { codePlaces } = await import(`data:text/javascript,${encodeURIComponent(code)}`)
  for (const { file, name } of Object.values(codePlaces)) {
    const definition = new RegExp(`^( {2}|export (async )?function |export const )${name}(\\(| =)`, 'm')
    if (!definition.test(read(file))) throw new Error(`${file} does not define ${name}; correct ${table}`)
  }
}

async function buildPage() {
  await checkCodePlaces()
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('src/lab/page/main.ts', root))],
    bundle: true,
    minify: true,
    write: false,
    // A classic script: browsers load no modules from a file.
    format: 'iife',
    target: 'es2023',
    charset: 'utf8',
    logLevel: 'warning',
  })
  const script = outputFiles[0].text.replaceAll('</script', '<\\/script')
  const digest = createHash('sha256').update(script).digest('hex').slice(0, 8)
  const parts = {
    '{build}': `${JSON.parse(read('package.json')).version}-${digest}`,
    '{benchmark}': encodeURIComponent(read('docs/images/benchmark.svg')),
    '/* styles */': STYLES.map((name) => read(`src/lab/page/${name}.css`)).join(''),
    '<!-- failure.html -->': read('src/lab/page/failure/failure.html'),
    '/* main.js */': script,
  }
  const page = Object.entries(parts).reduce(
    (text, [place, part]) => text.replace(place, () => part),
    read('src/lab/page/page.html'),
  )
  const compressed = gzipSync(page)
  const bytes = compressed.length
  if (bytes > COMPRESSED_BYTES_MAX)
    throw new Error(`the lab has ${bytes} bytes compressed; the limit is ${COMPRESSED_BYTES_MAX}`)
  mkdirSync(new URL('.', target), { recursive: true })
  // The package contains only the compressed page.
  writeFileSync(new URL('lab.html.gz', target), compressed)
  writeFileSync(target, page)
  return bytes
}

function buildAndReport() {
  return buildPage().then(
    (bytes) =>
      process.stdout.write(
        `${target.href} (${Math.round(bytes / 1000)} kB compressed); watching src, Ctrl-C ends it\n`,
      ),
    (error) => process.stderr.write(`${error.message}\n`),
  )
}

if (process.argv.includes('--watch')) {
  let building = buildAndReport()
  let timer
  watch(fileURLToPath(new URL('src', root)), { recursive: true }, () => {
    clearTimeout(timer)
    timer = setTimeout(() => {
      building = building.then(buildAndReport)
    }, 100)
  })
} else await buildPage()
