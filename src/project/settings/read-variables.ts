/** The variables that a program in Java, Kotlin, Python or Go reads, to explain why it does not work. */

import { readCompose } from '../compose.ts'
import { findPrograms } from '../programs/find-programs.ts'
import { SourceTree } from '../programs/found-program.ts'
import { portablePath } from '../project-files.ts'
import type { Variables } from '../variables.ts'
import { programSettings } from './program-settings.ts'
import type { Setting } from './setting.ts'

/**
 * Each has the value that the project gives it. It takes the program of that name in the folder, or its only one. `env` is what the
 * program gets. @throws {ProjectError}
 */
export function readVariables(
  folder: string,
  name: string,
  env: Variables,
): readonly Pick<Setting, 'name' | 'value' | 'file'>[] {
  const tree = new SourceTree(folder)
  const compose = readCompose(folder)
  const all = findPrograms(tree, compose)
  const program = all.length === 1 ? all[0] : all.find((each) => each.name === name)
  if (program === undefined) return []
  const { settings, incomplete } = programSettings(program, tree, compose)
  return [
    ...settings.flatMap(({ variable = '', value, file, isUnread, unresolved }) =>
      /^\w+$/.test(variable) && !isUnread && unresolved === undefined
        ? { name: variable, value, file: portablePath(file) }
        : [],
    ),
    ...unsetIn(incomplete, (each) => Object.hasOwn(env, each)),
  ]
}

/** The variables to which these keys refer, unless a variable replaces the whole key. */
export function unsetIn(
  incomplete: readonly Setting[],
  isSet: (name: string) => boolean,
): readonly Pick<Setting, 'name' | 'value' | 'file'>[] {
  return incomplete
    .flatMap(({ variable = '', unresolved = [], file }) =>
      isSet(variable) ? [] : unresolved.map((name) => ({ name, value: '', file: portablePath(file) })),
    )
    .filter(({ name }) => !isSet(name))
}
