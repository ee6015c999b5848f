/** The pages that samsa itself writes: the lab, the book with its slides, a failure that is caught during the build, and the sample reports. */

import { spawnSync } from 'node:child_process'
import { cpSync, globSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ExitCode } from '../src/cli/exit-codes.ts'
import { PUBLIC, REPOSITORY, readSource } from './folders.ts'

export const LAB = '/lab.html'
export const BOOK = '/course/book.html'
export const REPORTS = [
  { en: 'A failure, step by step', ko: '실패 과정 살펴보기', link: '/reports/chaos/failure.html' },
  { en: 'A chaos campaign', ko: '카오스 캠페인', link: '/reports/chaos/index.html' },
  { en: 'The property suites', ko: '속성 기반 테스트', link: '/reports/samples/properties/index.html' },
  { en: 'A benchmark', ko: '벤치마크', link: '/reports/samples/benchmark/index.html' },
  { en: 'Three replicas', ko: '복제본 3개', link: '/reports/samples/benchmark-replicated/index.html' },
  { en: 'A sustained load', ko: '지속 부하', link: '/reports/samples/sustained/index.html' },
] as const

export function writeExhibits(): void {
  cpSync(join(REPOSITORY, 'reports/samples'), join(PUBLIC, 'reports/samples'), { recursive: true })
  runSamsa(['lab', '--out', join(PUBLIC, LAB)], ExitCode.ok)
  writeBook()
  // The picture names a seed that catches its mutant at once. If the plans have changed, a later seed does.
  const [caught] = /--mutant \S+ --seed \d+/.exec(readSource('docs/images/kafka-3968.svg'))!
  // A report shows its commands. Only in the repository's root do they have no path of this machine.
  const report = 'reports/chaos/site'
  runSamsa(['chaos', ...caught.split(' '), '--jobs', '1', '--report', report], ExitCode.promiseBroken)
  renameSync(join(REPOSITORY, report), join(PUBLIC, 'reports/chaos'))
}

function writeBook(): void {
  const folder = join(PUBLIC, 'course')
  for (const language of ['en', 'ko']) runSamsa(['course', 'lectures', folder, '--lang', language], ExitCode.ok)
  // The site would take them for pages of its own.
  for (const name of globSync('*.md', { cwd: folder })) rmSync(join(folder, name))
}

function runSamsa(args: readonly string[], expected: ExitCode): void {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['bin/samsa.js', ...args], {
    cwd: REPOSITORY,
    encoding: 'utf8',
  })
  if (status !== expected)
    throw new Error(`samsa ${args[0]} exited with ${status}, not ${expected}:\n${stdout}${stderr}`)
}
