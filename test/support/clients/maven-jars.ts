/** Java libraries with all that they need. Maven fetches them once, into `node_modules/.cache`. */

import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { output } from '../processes/commands.ts'
import { withDownloadRetry } from '../processes/downloads.ts'

/** The folder of its jars, and a function that fetches them and returns why it could not. */
export function mavenJars(group: string, artifact: string, version: string) {
  return mavenLibraries(`${artifact}-${version}`, [`${group}:${artifact}:${version}`])
}

/** The same for several libraries, each as `GROUP:ARTIFACT:VERSION[:CLASSIFIER]`. Other libraries need another name. */
export function mavenLibraries(name: string, libraries: readonly string[]) {
  const jars = fileURLToPath(new URL(`../../../node_modules/.cache/${name}`, import.meta.url))
  const project = `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>local</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging><dependencies>
${libraries.map(dependencyOf).join('\n')}
</dependencies></project>`

  const whyMissing = async (): Promise<string | undefined> => {
    if (existsSync(jars)) return undefined
    const folder = mkdtempSync(join(tmpdir(), 'samsa-jars-'))
    try {
      writeFileSync(join(folder, 'pom.xml'), project)
      const copy = ['-q', '-B', '-U', '-f', join(folder, 'pom.xml'), 'dependency:copy-dependencies']
      mkdirSync(dirname(jars), { recursive: true })
      const made = `${jars}-${process.pid}`
      await withDownloadRetry(() => output('mvn', [...copy, `-DoutputDirectory=${made}`], { timeoutMs: 300_000 }))
      await output('java', ['-version'])
      renameSync(made, jars)
      return undefined
    } catch (error) {
      return `${name} needs Java and Maven: ${String(error).slice(0, 200)}`
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  }
  return { jars, whyMissing }
}

function dependencyOf(library: string): string {
  const tags = ['groupId', 'artifactId', 'version', 'classifier']
  const elements = library.split(':').map((value, index) => `<${tags[index]}>${value}</${tags[index]}>`)
  return `<dependency>${elements.join('')}</dependency>`
}
