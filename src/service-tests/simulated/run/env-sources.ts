/** Reads the `envFrom` of processes, so that a simulation's file needs no copy of a project's variables and secrets. */

import { readComposeFile, requireValues } from '../../../project/compose.ts'
import { readEnvFile } from '../../../project/env-files/env-file.ts'
import { ProjectError } from '../../../project/project-error.ts'
import { isFile } from '../../../project/project-files.ts'
import type { Variables } from '../../../project/variables.ts'
import { ApplicationError } from '../application-error.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { Simulation } from '../definition.ts'
import { ownEnvironment } from '../sandbox/own-process.ts'

/** Each run loads the definition again, but the files are read once. */
const known = new WeakMap<ApplicationCode, Map<string, Variables>>()

/** Adds those variables to each `env`. @throws {ApplicationError} */
export function withEnvSources(simulation: Simulation<unknown>, code: ApplicationCode): Simulation<unknown> {
  const read = known.getOrInsert(code, new Map())
  const processes = Object.entries(simulation.processes ?? {}).map(([name, process]) => {
    const { envFrom, env } = process
    if (envFrom === undefined) return [name, process]
    const variables = read.getOrInsertComputed(envFrom.join('\n'), () =>
      variablesFrom(envFrom, (path) => code.beside(path)),
    )
    return [name, { ...process, env: { ...variables, ...env } }]
  })
  return { ...simulation, processes: Object.fromEntries(processes) }
}

/** The first source that gives a variable a value wins. @throws {ApplicationError} */
export function variablesFrom(sources: readonly string[], locate = (path: string) => path): Variables {
  const variables: Record<string, string> = {}
  for (const source of sources) {
    const [, path = source, service] = /^(.*\.ya?ml)#(.+)$/.exec(source) ?? []
    if (!isFile(locate(path)))
      throw new ApplicationError(`${path} in envFrom is not a file; give its path from the simulation's file`)
    try {
      const own = /\.ya?ml$/.test(path) ? ofService(locate(path), service, path) : readEnvFile(locate(path), variables)
      for (const [name, value] of Object.entries(own)) variables[name] ||= value
    } catch (error) {
      throw error instanceof ProjectError ? new ApplicationError(error.message) : error
    }
  }
  return variables
}

function ofService(path: string, wanted: string | undefined, shown: string): Variables {
  const { services, notes } = readComposeFile(path, ownEnvironment())
  const service = services.find(({ name }) => name === wanted)
  requireValues(service)
  if (service !== undefined) return service.env
  const names = services.map(({ name }) => name).join(', ') || 'none'
  const message = `envFrom names no service of ${shown}, which has ${names}; write '${shown}#SERVICE'`
  throw new ApplicationError([message, ...notes].join('\n'))
}
