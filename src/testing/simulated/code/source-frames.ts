/** Maps a stack trace of another thread to the sources of the application that it runs. */

import { fileURLToPath } from 'node:url'
import { ApplicationCode } from './application-code.ts'
import { BUNDLE_SUFFIX, bundle } from './bundle.ts'

/** Returns the frames that are in an application, as `at src/app.ts:12`. */
export async function sourceFrames(stack: string): Promise<readonly string[]> {
  const url = /file:\S+/.exec(stack.split('\n').find((frame) => frame.includes(BUNDLE_SUFFIX)) ?? '')?.[0]
  if (url === undefined) return []
  const path = fileURLToPath(url.slice(0, url.lastIndexOf(BUNDLE_SUFFIX)))
  return new ApplicationCode(path, await bundle(path), false).placesIn(stack).map((place) => `at ${place}`)
}
