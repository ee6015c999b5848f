/** The error for a file of a project that cannot be read exactly. */

import { portablePath } from './project-files.ts'

/** Its message says where, why and what to do. It quotes no value, because any value may be a secret. */
export class ProjectError extends Error {
  override readonly name = 'ProjectError'
}

/** The start of a message about that line. */
export function placeOf(path: string, line: number): string {
  return `${portablePath(path)}, line ${line}`
}
