/** Loads a client library from the project in the working directory, so that the user's own version is measured. */

import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

export const NODE_CLIENTS = {
  kafkajs: 'kafkajs',
  confluent: '@confluentinc/kafka-javascript',
  platformatic: '@platformatic/kafka',
} as const

interface Manifest {
  readonly version: string
  readonly engines?: { readonly node?: string }
}

const inProject = () => createRequire(resolve('package.json')).resolve

/** Searches for the manifest, because a package need not export it. */
export function installedPackage(name: string): Manifest | undefined {
  const path = inProject()
    .paths(name)
    ?.map((folder) => join(folder, name, 'package.json'))
    .find(existsSync)
  return path === undefined ? undefined : JSON.parse(readFileSync(path, 'utf8'))
}

export async function loadClient<Library>(
  client: keyof typeof NODE_CLIENTS,
): Promise<{ library: Library; version: string }> {
  const name = NODE_CLIENTS[client]
  const exported = await import(pathToFileURL(inProject()(name)).href)
  return { library: exported.default ?? exported, version: `${name} ${installedPackage(name)?.version}` }
}
