/** `npm run docs`: installs the site's tools if needed, and builds the site. */

import { execSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { writeExhibits } from './exhibits.ts'
import { OUTPUT, PAGES, readSource, SITE } from './folders.ts'
import { writePages } from './pages.ts'

const { base } = new Command('npm run docs --')
  .description('build the documentation site')
  .option('--base <path>', 'the path at which the site will be served, such as /samsa/', basePath, '/')
  .parse()
  .opts<{ base: string }>()

installTools()
const { writeApiPages } = await import('./api.ts')
const { build } = await import('vitepress')
rmSync(PAGES, { recursive: true, force: true })
process.stdout.write('Writing the pages, the lab and a failure page…\n')
writePages(await writeApiPages())
writeExhibits()
await build(SITE, { base })
process.stdout.write(`The site is in ${OUTPUT}. To read it: npm run docs:serve\n`)

function basePath(text: string): string {
  if (!/^[\w./-]*$/.test(text)) throw new InvalidArgumentError('Give only the path of the address, such as /samsa/.')
  return `/${text}/`.replace(/\/+/g, '/')
}

function installTools(): void {
  const lock = readSource('site/package-lock.json')
  const installed = join(SITE, 'node_modules/.installed')
  if (existsSync(installed) && readFileSync(installed, 'utf8') === lock) return
  execSync('npm ci --include=dev --ignore-scripts', { cwd: SITE, stdio: 'inherit' })
  writeFileSync(installed, lock)
}
