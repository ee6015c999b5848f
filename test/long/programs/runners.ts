/**
 * Runs jest, mocha, node:test and vitest projects with the installed package.
 *
 * The projects of `test/package/fixtures/runners` cover `import` and `require`, TypeScript and JavaScript. The package
 * is installed from its packed file and from a git URL. Each project runs on this Node and on those that SAMSA_NODE_22
 * and SAMSA_NODE_24 name.
 *
 * Needs the npm registry. Takes a few minutes.
 */

import { execFile } from 'node:child_process'
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { install, newFolder, pack, root } from '../../support/processes/packed.ts'
import { endWhenInterrupted, print, program, skip } from './program.ts'

const projects = fileURLToPath(new URL('../../package/fixtures/runners', import.meta.url))
const others = [
  'jest@30',
  'ts-jest@29',
  '@types/jest@30',
  '@types/node@20',
  'typescript@5.9',
  'mocha@11',
  'vitest@4',
  'fast-check@4',
]
const TEST_MS_MAX = 120_000

const { sample } = program('runners', 'Runs other test frameworks with the installed package.')
  .option('--sample', 'install only the packed file, and run each project on one version of Node')
  .parse()
  .opts<{ readonly sample?: true }>()
endWhenInterrupted()
const { folder, remove } = newFolder()
process.on('exit', remove)
const nodes = [process.execPath, process.env['SAMSA_NODE_22'], process.env['SAMSA_NODE_24']].filter(
  (node) => node !== undefined && node !== '',
) as readonly string[]

const folders = readdirSync(projects).filter((name) => !name.includes('.'))
let failures = 0
const sources = [
  ['packed', (await pack(folder)).file],
  ['git', `git+${pathToFileURL(root)}`],
] as const
for (const [name, source] of sample ? sources.slice(0, 1) : sources) {
  const place = join(folder, name)
  const whyNot = await install([source, ...others], place)
  if (whyNot !== undefined && failures === 0) skip(`The ${name} package was not installed: ${whyNot}`)
  if (whyNot !== undefined) break
  cpSync(projects, place, { recursive: true })
  for (const [index, project] of folders.entries()) {
    for (const node of sample ? [nodes[index % nodes.length]!] : nodes) await run(name, place, project, node)
  }
}
process.exitCode = failures === 0 ? 0 : 1

async function run(from: string, place: string, project: string, node: string): Promise<void> {
  const [program, ...args] = commandOf(project)
  const paths = program === 'node' ? args : [join(place, 'node_modules', program!), ...args]
  const cwd = join(place, project)
  const begun = performance.now()
  const { version } = JSON.parse(
    (await promisify(execFile)(node, ['-p', 'JSON.stringify({ version: process.version })'])).stdout,
  )
  try {
    await promisify(execFile)(node, paths, { cwd, timeout: TEST_MS_MAX, env: { ...process.env, NODE_OPTIONS: '' } })
    print(`ok      ${project}, ${from}, Node ${version}: ${Math.round(performance.now() - begun)} ms`)
  } catch (error) {
    failures++
    const { stdout = '', stderr = '' } = error as { readonly stdout?: string; readonly stderr?: string }
    print(`FAILED  ${project}, ${from}, Node ${version}\n${stdout}${stderr}`)
  }
}

/** A runner does not end before everything is closed. */
function commandOf(project: string): readonly string[] {
  if (project === 'jest-modules') return ['node', '--experimental-vm-modules', '../node_modules/jest/bin/jest.js']
  if (project.startsWith('jest')) return ['jest/bin/jest.js']
  if (project.startsWith('mocha')) return ['mocha/bin/mocha.js', '*.test.js']
  if (project === 'vitest') return ['vitest/vitest.mjs', 'run']
  return ['node', '--test']
}
