/** Where and how a command was run, for its report. */

import { readFileSync } from 'node:fs'
import { availableParallelism, cpus, platform, release } from 'node:os'
import type { Provenance } from '../reporters/chaos-report.ts'

/** Of the command with these arguments, here and now. */
export function provenanceOf(argv: readonly string[]): Provenance {
  const model = cpus()[0]?.model.trim() ?? 'unknown processor'
  return {
    command: ['npx samsa', ...argv.map(asTyped)].join(' '),
    node: process.version,
    machine: `${model}, ${availableParallelism()} cores, ${platform()} ${release()}`,
  }
}

/** The version in `package.json`. */
export function packageVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  const isNamed = typeof manifest === 'object' && manifest !== null && 'version' in manifest
  return isNamed ? String(manifest.version) : 'unknown'
}

/** An argument as a shell takes it back. */
export function asTyped(argument: string): string {
  return /^[\w@%+=:,./-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`
}
