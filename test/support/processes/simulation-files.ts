/** Simulations that a test writes itself, and runs with the built command. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './packed.ts'
import type { Ended, samsaInTests } from './samsa.ts'

/** Writes files into the test's folder, where they can import kafkajs. */
export function writeProject({ path }: ReturnType<typeof samsaInTests>, files: Readonly<Record<string, string>>): void {
  mkdirSync(path('node_modules'))
  symlinkSync(join(root, 'node_modules', 'kafkajs'), path('node_modules/kafkajs'), 'junction')
  for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text)
}

/** What a command has printed on both streams. */
export function outputOf({ stdout, stderr }: Ended): string {
  return stdout + stderr
}
