/**
 * Turns the optional peers in ./package.json into dependencies, so that `npm prune --omit=dev` leaves them in the image. Features
 * such as OAUTHBEARER and Protobuf schemas need them. vitest is left out, because it runs users' tests and no command loads it.
 */

import { readFileSync, writeFileSync } from 'node:fs'

const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
for (const name of Object.keys(manifest.peerDependencies).filter((each) => each !== 'vitest')) {
  manifest.dependencies[name] = manifest.devDependencies[name]
  for (const list of ['devDependencies', 'peerDependencies', 'peerDependenciesMeta']) delete manifest[list][name]
}
writeFileSync('package.json', `${JSON.stringify(manifest, undefined, 2)}\n`)
