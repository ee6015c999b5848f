/** Writes typedoc's pages for the entry points of `package.json`, from the declarations that the package ships. */

import { join, posix } from 'node:path'
import {
  Application,
  type DeclarationReflection,
  normalizePath,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
} from 'typedoc'
import type { PluginOptions } from 'typedoc-plugin-markdown'
import { PAGES, REPOSITORY, readSource, SITE } from './folders.ts'
import type { EntryPoint } from './markdown.ts'

/** The module for types that exports mention, and that cannot be imported by name. */
const RELATED = 'related'
/** How many references away from an export a related type may be. */
const DISTANCE_MAX = 2
/** These types lead into all of the broker and the simulator. */
const NOT_FOLLOWED = [
  'Broker',
  'BrokerOptions',
  'Fact',
  'Invariant',
  'Mutant',
  'RealWorld',
  'SimulateOptions',
  'TimelineEntry',
]

const PLUGIN_OPTIONS: PluginOptions & { internalModule: string } = {
  internalModule: RELATED,
  entryFileName: 'index',
  hidePageHeader: true,
  useCodeBlocks: true,
  expandParameters: true,
  sanitizeComments: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  propertyMembersFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true, hideSources: true },
  pageTitleTemplates: { member: '{name}' },
}

export async function writeApiPages(): Promise<readonly EntryPoint[]> {
  const files = declarationFiles()
  const app = await Application.bootstrapWithPlugins({
    name: 'API',
    entryPoints: [...files.values()].map((file) => normalizePath(join(REPOSITORY, file))),
    sortEntryPoints: false,
    tsconfig: join(SITE, 'tsconfig.api.json'),
    plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-missing-exports'],
    out: join(PAGES, 'api'),
    readme: 'none',
    logLevel: 'Warn',
    disableSources: true,
    skipErrorChecking: true,
    excludeExternals: true,
    excludeProtected: true,
    preservedTypeAnnotationTags: ['@throws'],
    groupOrder: ['Functions', 'Classes', 'Variables', 'Constructors', 'Properties', '*', 'Modules'],
    ...PLUGIN_OPTIONS,
  })
  // This must follow the plugin that adds the related types, and precede their grouping.
  app.converter.on('resolveBegin', ({ project }) => removeDistantTypes(app, project))
  const project = await app.convert()
  if (project === undefined) throw new Error("typedoc could not read the package's declarations; see above.")
  nameThrownTypes(project)
  const modules = project.children!
  for (const [index, name] of [...files.keys()].entries()) modules[index]!.name = name
  let entryPoints: readonly EntryPoint[] = []
  // The router exists only during the rendering.
  app.renderer.on('endRender', () => {
    const pageOf = (reflection: Reflection) => `/api/${app.renderer.router!.getFullUrl(reflection)}`
    entryPoints = modules.map((module) => ({
      name: module.name,
      page: pageOf(module),
      exports: new Map(exportsOf(module).map((each) => [each.name, pageOf(each)])),
    }))
  })
  await app.generateOutputs(project)
  if (app.logger.hasErrors()) throw new Error('typedoc could not write its pages; see above.')
  return entryPoints
}

/** The declaration file of each entry point, by the name that users import. */
function declarationFiles(): ReadonlyMap<string, string> {
  const { name, exports } = JSON.parse(readSource('package.json')) as { name: string; exports: object }
  return new Map(
    Object.entries(exports).flatMap(([subpath, conditions]) => {
      const file = /[^"]+\.d\.ts/.exec(JSON.stringify(conditions))?.[0]
      return file === undefined ? [] : [[posix.join(name, subpath), file] as const]
    }),
  )
}

function exportsOf(module: DeclarationReflection): readonly DeclarationReflection[] {
  return module.children!.filter(({ name }) => name !== RELATED)
}

/** The Markdown plugin would leave out the type in `@throws {Type} reason`. */
function nameThrownTypes(project: ProjectReflection): void {
  const tags = Object.values(project.reflections).flatMap(({ comment }) => comment?.getTags('@throws') ?? [])
  for (const { typeAnnotation, content } of tags) {
    if (typeAnnotation !== undefined) content.unshift({ kind: 'code', text: `\`${typeAnnotation.slice(1, -1)}\` ` })
  }
}

function removeDistantTypes(app: Application, project: ProjectReflection): void {
  const near = new Set<Reflection>(project.children!.flatMap(exportsOf))
  app.serializer.project = project
  app.serializer.projectRoot = normalizePath(REPOSITORY)
  for (let distance = 0; distance < DISTANCE_MAX; distance++) {
    const followed = [...near].filter((each) => !NOT_FOLLOWED.includes(each.name))
    // Typedoc cannot list what a declaration refers to, but its JSON has the id of each target.
    const json = JSON.stringify(followed.map((each) => each.toObject(app.serializer)))
    for (const [, id] of json.matchAll(/"target":(\d+)/g)) {
      const target = project.getReflectionById(Number(id))
      if (target?.kindOf([ReflectionKind.Interface, ReflectionKind.TypeAlias])) near.add(target)
    }
  }
  for (const each of project.getReflectionsByKind(ReflectionKind.All)) {
    if (each.parent?.name === RELATED && !near.has(each)) project.removeReflection(each)
  }
}
