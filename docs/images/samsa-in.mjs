/** Runs the built package for a picture. */

import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))
const EXIT_WITH_FINDING = 10

/** Returns the output of a command. @throws unless it finds a bug, which is what the pictures show. */
export function samsaIn(cwd, command) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [bin, ...command.split(' ')], {
    cwd,
    encoding: 'utf8',
  })
  if (status !== EXIT_WITH_FINDING) throw new Error(`samsa ${command} exited with ${status}:\n${stdout}${stderr}`)
  return stdout
}
