/** The programs of a Python project: those that its files start, and its other scripts. */

import { basename, dirname, join } from 'node:path'
import { foldersUpToRoot, isFile, isInside } from '../../project/project-files.ts'
import { type FoundProgram, pathFrom, type SourceTree, type Start, withImports } from './found-program.ts'

interface Launch {
  readonly entry: string
  readonly folder: string
  /** The arguments of the interpreter. */
  readonly words: readonly string[]
  readonly start?: Start
}

const MANIFEST = /^(requirements.*\.txt|pyproject\.toml|Pipfile|setup\.py)$/
const IMPORT = /^[ \t]*(?:lazy )?(?:from ([\w.]+) )?import (\([\w\s,]*|[\w., ]*)/gm
const RUNNER = /^(python[\d.]*|uvicorn|gunicorn|hypercorn|fastapi|flask|faust|faststream)$/
const OF_DJANGO = /(^|[/_])settings(_\w+|\/\w+)?\.py$/
const MAIN = /^if __name__ ==/m
const LOOP = /^(while |for |try:|with |[\w.]*(run|main|consume|start)\w*\()/m
/** The arguments that run an application object, by its class. */
const servers: Readonly<Record<string, (target: string) => readonly string[]>> = {
  FastAPI: (target) => ['uvicorn', target],
  Flask: (target) => ['flask', '--app', target, 'run'],
  FastStream: (target) => ['faststream', 'run', target],
  'faust.App': (target) => ['faust', '-A', target, 'worker', '--without-web'],
}
const APPLICATION = /^(\w+)(?:: \w+)? = (FastAPI|Flask|FastStream|faust\.App)\(/m

export function pythonPrograms(tree: SourceTree, starts: readonly Start[]): readonly FoundProgram[] {
  const modules = new Modules(tree)
  const homes = tree.foldersWith(MANIFEST)
  const homeOf = (path: string) => homes.find((folder) => isInside(path, folder)) ?? tree.root
  const declared = starts.flatMap((start) => declaredLaunch(start, modules) ?? [])
  const taken = new Set(declared.map(({ entry }) => entry))
  const imported = new Set([...modules.files].flatMap(modules.importsOf))
  const scripts = [...modules.files]
    .filter((path) => !taken.has(path))
    .filter((path) => !imported.has(path) || [MAIN, APPLICATION].some((sign) => sign.test(tree.textOf(path))))
    .flatMap((path) => scriptLaunch(path, homeOf(path), modules) ?? [])
  return [...declared, ...scripts].map(({ entry, folder, words, start }) => {
    const home = homeOf(entry)
    const { python, build } = environmentOf(home, folder)
    const stem = basename(entry, '.py')
    const settings =
      words[0] === 'manage.py'
        ? tree.named(/\.py$/, folder).filter((path) => OF_DJANGO.test(pathFrom(folder, path)))
        : []
    return {
      name: start?.name ?? (/^(_*main_*|app)$/.test(stem) ? basename(dirname(entry)) : stem),
      folder,
      command: [...python, ...words],
      build,
      sources: withImports([entry, ...settings], modules.importsOf),
      manifest: tree.named(MANIFEST, home).map(tree.textOf).join('\n'),
      start,
      isImported: start === undefined && imported.has(entry),
    }
  })
}

class Modules {
  readonly tree: SourceTree
  readonly files: ReadonlySet<string>
  readonly #imports = new Map<string, readonly string[]>()

  constructor(tree: SourceTree) {
    this.tree = tree
    this.files = new Set(tree.named(/\.py$/))
  }

  readonly importsOf = (path: string): readonly string[] =>
    this.#imports.getOrInsertComputed(path, () =>
      this.namesIn(path).flatMap(
        (name) =>
          this.rootsOf(path)
            .map((root) => this.fileOf(name, root))
            .find((file) => file !== undefined && file !== path) ?? [],
      ),
    )

  /** What a file imports from a package may be a module too. */
  namesIn(path: string): readonly string[] {
    return [...this.tree.textOf(path).matchAll(IMPORT)].flatMap(([, from, list]) => {
      const names = list!.match(/[\w.]+/g) ?? []
      return from === undefined ? names : [from, ...names.map((name) => `${from}.${name}`)]
    })
  }

  rootsOf(path: string): readonly string[] {
    const folder = dirname(path)
    return folder === this.tree.root ? [folder] : [folder, ...this.rootsOf(folder)]
  }

  fileOf(name: string, root: string, ofPackage = '__init__.py'): string | undefined {
    const path = join(root, ...name.split('.'))
    return [`${path}.py`, join(path, ofPackage)].find((each) => this.files.has(each))
  }
}

function declaredLaunch(start: Start, modules: Modules): Launch | undefined {
  const at = start.words.findIndex((word) => RUNNER.test(basename(word)))
  if (at < 0) return undefined
  const runner = basename(start.words[at]!)
  const words = [...(runner.startsWith('python') ? [] : ['-m', runner]), ...start.words.slice(at + 1)]
    .filter((word) => !/^(--reload|-u)$/.test(word))
    .map((word) => word.replace('0.0.0.0', '127.0.0.1').replace(/^\/(usr\/src\/)?\w+\/(?=.*\.py$)/, ''))
  const homes = [start.folder, dirname(start.dockerfile ?? join(start.folder, 'Dockerfile'))]
  for (const folder of homes.flatMap((home) => ['.', 'src', 'app'].map((inner) => join(home, inner)))) {
    const [entry] = words.flatMap((word) => modules.fileOf(word.replace(/\.py$|:.*/, ''), folder, '__main__.py') ?? [])
    const task = [...modules.files].find((path) => path.endsWith(join('management', 'commands', `${words[1]}.py`)))
    if (entry !== undefined) return { entry: task ?? entry, folder, words, start }
  }
  return undefined
}

function scriptLaunch(entry: string, home: string, modules: Modules): Launch | undefined {
  const text = modules.tree.textOf(entry)
  const roots = modules.rootsOf(entry)
  const ofDjango =
    dirname(entry).endsWith(join('management', 'commands')) && roots.find((root) => modules.fileOf('manage', root))
  if (ofDjango) return { entry, folder: ofDjango, words: ['manage.py', basename(entry, '.py')] }
  const [, object, server] = APPLICATION.exec(text) ?? []
  if (server === undefined && !MAIN.test(text) && !LOOP.test(text)) return undefined
  const names = modules.namesIn(entry)
  const root =
    roots.find((each) =>
      names.some((name) => !name.startsWith('.') && (modules.fileOf(name, each) ?? entry) !== entry),
    ) ?? (names.some((name) => name.startsWith('.')) ? home : dirname(entry))
  const module = pathFrom(root, entry).slice(0, -3).replaceAll('/', '.')
  if (server !== undefined && (server === 'faust.App' || !MAIN.test(text) || text.includes('reload=True')))
    return { entry, folder: root, words: ['-m', ...servers[server]!(`${module}:${object}`)] }
  return root === dirname(entry)
    ? { entry, folder: home, words: [pathFrom(home, entry)] }
    : { entry, folder: root, words: ['-m', module] }
}

function environmentOf(
  home: string,
  folder: string,
): { readonly python: readonly string[]; readonly build?: readonly string[] } {
  const [inner, system] = process.platform === 'win32' ? ['Scripts/python.exe', 'python'] : ['bin/python', 'python3']
  const has = (name: string) => isFile(join(home, name))
  const where = pathFrom('.', home)
  const existing = foldersUpToRoot(home)
    .flatMap((each) => ['.venv', 'venv', 'env'].map((name) => join(each, name, inner)))
    .find(isFile)
  if (existing !== undefined) return { python: [pathFrom(folder, existing)] }
  if (has('uv.lock'))
    return { python: [pathFrom(folder, join(home, '.venv', inner))], build: ['uv', 'sync', '--project', where] }
  if (has('poetry.lock')) return { python: ['poetry', 'run', 'python'], build: ['poetry', '-C', where, 'install'] }
  if (has('Pipfile.lock')) return { python: ['pipenv', 'run', 'python'] }
  const packages = has('requirements.txt')
    ? ['-r', `${where}/requirements.txt`]
    : has('pyproject.toml') && ['-e', where]
  return { python: [system], ...(packages && { build: [system, '-m', 'pip', 'install', ...packages] }) }
}
