/** Lists the files of a user's project, without its packages, its compiled output and its hidden folders. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'

const FOLDERS_MAX = 2000

export function projectFiles(root: string): readonly string[] {
  const [folders, files] = [[root], [] as string[]]
  for (const folder of folders) {
    for (const entry of entriesOf(folder)) {
      const isSkipped = /^(\.|node_modules$|dist$)/.test(entry.name) || folders.length === FOLDERS_MAX
      if (entry.isDirectory() && !isSkipped) folders.push(join(folder, entry.name))
      if (entry.isFile()) files.push(join(folder, entry.name))
    }
  }
  return files
}

/** A project may hold a folder that its user cannot read, such as the volume of a container. */
function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}
