/** The compiled code of a simulation. It can be evaluated any number of times, and maps stack traces back to the sources. */

import { Console } from 'node:console'
import { createRequire, SourceMap, type SourceMapping } from 'node:module'
import { dirname, relative, resolve, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import { BUNDLE_SUFFIX, type Bundle, EXPORT, LOAD } from './bundle.ts'
import { moduleLoader } from './module-loader.ts'

type Evaluate = (
  onExports: (exports: { default?: unknown }) => void,
  load: (id: string) => unknown,
  require: (id: string) => unknown,
  process: NodeJS.Process,
  console: Console,
) => Promise<void>

export class ApplicationCode {
  readonly #path: string
  readonly #url: string
  readonly #evaluate: Evaluate
  readonly #sourceMap: string
  #parsedMap: SourceMap | undefined

  /** `path` is the absolute path of the simulation's file. With `isDebugged`, a debugger shows the original sources. */
  constructor(path: string, { script, sourceMap }: Bundle, isDebugged: boolean) {
    this.#path = path
    this.#url = pathToFileURL(path).href + BUNDLE_SUFFIX
    this.#sourceMap = sourceMap
    const map = isDebugged
      ? `//# sourceMappingURL=data:application/json;base64,${Buffer.from(sourceMap).toString('base64')}`
      : ''
    // The script starts on the first line, so that its source map fits.
    const body = `'use strict';return (async () => {${script}\n})()\n${map}`
    this.#evaluate = compileFunction(body, [EXPORT, LOAD, 'require', 'process', 'console'], {
      filename: this.#url,
    }) as Evaluate
  }

  /** Evaluates all modules from scratch, with their own `process` and `console`. Resolves to the file's default export. */
  async evaluate(ownProcess: NodeJS.Process): Promise<unknown> {
    let exported: unknown
    const ownConsole = new Console({
      stdout: process.stdout,
      stderr: process.stderr,
      colorMode: false,
      ignoreErrors: false,
    })
    const load = moduleLoader(createRequire(this.#path), ownProcess)
    const onExports = (exports: { default?: unknown }): void => {
      exported = exports.default
    }
    await this.#evaluate(onExports, load, load, ownProcess, ownConsole)
    // A CommonJS file may have been compiled from an ES module.
    return typeof exported === 'object' && exported !== null && 'default' in exported ? exported.default : exported
  }

  /** The places of a stack trace in the bundled code, innermost first, as `src/app.ts:12`. */
  placesIn(stack: string): readonly string[] {
    this.#parsedMap ??= new SourceMap(JSON.parse(this.#sourceMap))
    return stack.split('\n').flatMap((frame) => {
      const [, line, column] = /^:(\d+):(\d+)/.exec(frame.split(this.#url)[1] ?? '') ?? []
      const entry: Partial<SourceMapping> =
        line === undefined ? {} : this.#parsedMap!.findEntry(Number(line) - 1, Number(column) - 1)
      const { originalSource: source, originalLine = 0 } = entry
      if (source === undefined || /<stdin>|^run-time:/.test(source)) return []
      const file = relative('.', resolve(dirname(this.#path), decodeURIComponent(source)))
      return [`${file.replaceAll(sep, '/')}:${originalLine + 1}`]
    })
  }

  /** The innermost place in the user's own code, preferably outside the simulation's file. */
  ownPlaceIn(stack: string): string | undefined {
    const own = this.placesIn(stack).filter((place) => !place.includes('node_modules/'))
    const file = `${relative('.', this.#path).replaceAll(sep, '/')}:`
    return own.find((place) => !place.startsWith(file)) ?? own[0]
  }

  /** `TypeError: x is not a function (src/app.ts:12)`. */
  describe(error: unknown): string {
    if (!(error instanceof Error)) return String(error)
    const places = this.placesIn(error.stack ?? '')
    const place = places.find((each) => !each.includes('node_modules/'))
    return `${error.name}: ${error.message}${place === undefined ? '' : ` (${place})`}`
  }
}
