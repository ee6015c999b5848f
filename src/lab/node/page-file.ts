/** The lessons as a file for a browser. */

import { lstatSync, mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/**
 * Embeds the scene in the page, because systems drop the `#` part when they open a file, and a short link gives a small
 * QR code.
 */
export function withScene(html: string, scene: string): string {
  return html.replace('name="scene" content=""', () => `name="scene" content="${scene.replaceAll('&', '&amp;')}"`)
}

/**
 * A temporary folder with the same path each time, because some browsers store a student's work per file. Undefined if
 * another user could change its contents.
 */
export function lastingFolder(): string | undefined {
  // Windows has no user ids, and a temporary directory for each user.
  const user = process.getuid?.()
  const folder = join(tmpdir(), `samsa-lab-of-${user ?? 'user'}`)
  if (lstatSync(folder, { throwIfNoEntry: false }) === undefined) mkdirSync(folder, { recursive: true, mode: 0o700 })
  const stats = lstatSync(folder)
  const isPrivate = user === undefined || (stats.uid === user && (stats.mode & 0o022) === 0)
  return stats.isDirectory() && isPrivate ? folder : undefined
}
