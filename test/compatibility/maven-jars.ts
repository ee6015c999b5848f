/** A Java library with all that it needs. Maven fetches it once, into `node_modules/.cache`. */

import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { output } from '../support/processes/commands.ts'
import { withDownloadRetry } from '../support/processes/downloads.ts'

/** The folder of its jars, and a function that fetches them and returns why it could not. */
export function mavenJars(group: string, artifact: string, version: string) {
  const jars = fileURLToPath(new URL(`../../node_modules/.cache/${artifact}-${version}`, import.meta.url))
  const project = `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>local</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging><dependencies>
<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>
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
      return `${artifact} ${version} needs Java and Maven: ${String(error).slice(0, 200)}`
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  }
  return { jars, whyMissing }
}
