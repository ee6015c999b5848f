/** The archive: the runtime's folder as a zip file on Windows, and as a tar.gz elsewhere. */

import { basename, dirname } from 'node:path'
import { isWindows, runTool, TAR } from './tools.ts'

/** If root unpacks an archive, the files keep their owner, who could then replace the program. */
const OWNED_BY_ROOT: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  linux: ['--owner=0', '--group=0'],
  darwin: ['--uid', '0', '--gid', '0'],
}

/** Writes the archive beside the folder, and returns its path. */
export function buildArchive(runtime: string): string {
  const archive = `${runtime}.${isWindows ? 'zip' : 'tar.gz'}`
  runTool(TAR, [...(OWNED_BY_ROOT[process.platform] ?? []), '-a', '-cf', archive, basename(runtime)], {
    cwd: dirname(runtime),
    // Otherwise macOS adds a file with the attributes of each file.
    env: { ...process.env, COPYFILE_DISABLE: '1' },
    advice: 'the archive needs tar',
  })
  return archive
}
