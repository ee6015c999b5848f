/** `npm run docs:serve`: serves the last build. VitePress's own server would listen on every network interface. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import { integerIn } from '../src/cli/option-values.ts'
import { OUTPUT, SITE } from './folders.ts'

const command = new Command('npm run docs:serve --')
  .description('serve the documentation site on this machine')
  .option('--port <port>', 'the first port to try; 0 picks a free one', integerIn(0, 65_535), 4173)
  .parse()
const home = join(OUTPUT, 'index.html')
if (!existsSync(home)) command.error('The site is not built yet. Run "npm run docs" first.')

const { preview } = await import('vite')
const { resolvedUrls } = await preview({
  root: SITE,
  base: /href="([^"]*\/)assets\//.exec(readFileSync(home, 'utf8'))![1]!,
  appType: 'mpa',
  build: { outDir: OUTPUT },
  preview: { host: '127.0.0.1', port: command.opts<{ port: number }>().port },
})
process.stdout.write(`Open ${resolvedUrls!.local[0]} (Ctrl-C stops the server)\n`)
