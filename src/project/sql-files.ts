/** Finds the SQL files that create a project's tables. */

import { dirname } from 'node:path'
import { filesIn, isFile, readText } from './project-files.ts'

/** In the order in which they run. The paths must have slashes. */
export function sqlIn(files: readonly string[]): readonly string[] {
  const all = files.filter((path) => path.endsWith('.sql') && !/(\b|_)(down|undo)\b/.test(path))
  const choices = [
    (path: string) => /(migrations?|drizzle)\//.test(path),
    (path: string) => /schema|init/.test(path),
    (path: string) => /\bCREATE TABLE\b/i.test(readText(path)),
  ]
  const chosen = all.filter(choices.find((fits) => all.some(fits)) ?? choices[0]!)
  return chosen.sort(new Intl.Collator('en', { numeric: true }).compare)
}

/** The SQL beside a Dockerfile that puts it into an image of PostgreSQL. */
export function builtInSql(dockerfile = ''): readonly string[] {
  const text = isFile(dockerfile) ? readText(dockerfile) : ''
  const hasSql = /^FROM \S*postg/im.test(text) && text.includes('docker-entrypoint-initdb.d')
  return hasSql ? filesIn(dirname(dockerfile)).filter((path) => path.endsWith('.sql')) : []
}
