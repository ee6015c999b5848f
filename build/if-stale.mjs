/** Builds unless `dist` is current, so that a command neither repeats the build of `npm ci` nor runs old code. */

import { isCurrent } from './last-build.mjs'

if (!isCurrent()) await import('./build.mjs')
