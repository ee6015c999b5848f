/** The folder of the term project, with and without a starter. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { PROJECT_FILE, projectIn } from '../../../src/course/broker/project/project-file.ts'
import { setupOf, writeProject } from '../../../src/course/broker/project/project-folder.ts'

test.for([
  ['Python', ['broker.py'], undefined],
  ['go', ['go.mod'], 'go build'],
  ['none', [], 'make'],
  ['constructor', [], 'make'],
] as const)('the folder for %s has the handouts, valid commands, and %j', ([name, own, build]) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-project-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeProject(folder, setupOf(name), 'ko')
  expect(new Set(readdirSync(folder))).toEqual(new Set(['README.md', 'handouts', PROJECT_FILE, ...own]))
  expect(projectIn(folder)).toMatchObject({ language: 'ko', build })
})
