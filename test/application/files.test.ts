import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { runMain, written } from '../support/applications/one-process.ts'

const head = "import fs from 'node:fs'; const here = (name) => import.meta.dirname + '/' + name"

test('a process sees its changes of files as in Node, and no real file changes', async () => {
  const file = written({
    'main.mjs': `${head}
      import { pipeline } from 'node:stream/promises'
      const show = (work) => { try { console.log(String(work())) } catch ({ code }) { console.log(code) } }
      show(() => fs.writeFileSync(here('a/b/copy'), ''))
      await fs.promises.mkdir(here('a/b'), { recursive: true })
      await pipeline(fs.createReadStream(here('kept'), { start: 1, highWaterMark: 2 }), fs.createWriteStream(here('a/b/copy')))
      fs.renameSync(here('a/b/copy'), here('moved'))
      fs.writeSync(fs.openSync(here('kept'), fs.constants.O_RDWR), 'X', 2)
      fs.rmSync(here('old'), { recursive: true })
      show(() => fs.writeFileSync(here('kept'), '', { flag: 'wx' }))
      show(() => fs.readdirSync(here('.'), { withFileTypes: true }).map((each) => each.name + each.isFile()).sort())
      for (const name of ['moved', 'kept', 'old/file', 'a/b/copy']) show(() => [fs.statSync(here(name)).size, fs.readFileSync(here(name))])`,
    kept: 'abcdef',
    'old/file': '',
  })
  const { logs } = await runMain('', { process: `file: ${JSON.stringify(file)},` })
  expect(readdirSync(dirname(file)).sort()).toEqual(['kept', 'main.mjs', 'old'])
  expect(readFileSync(join(dirname(file), 'kept'), 'utf8')).toBe('abcdef')
  expect(logs).toEqual(execFileSync(process.execPath, [file], { encoding: 'utf8' }).trim().split('\n'))
})

test('each instance has its own files, which survive a kill, and a log file goes into the story', async () => {
  const { logs } = await runMain(
    `const isFirst = !fs.existsSync(here('service.log'))
    fs.appendFileSync(here('service.log'), name + ' ' + isFirst)
    if (isFirst) process.kill(process.pid, 'SIGKILL')`,
    { head, process: 'count: 2,' },
  )
  expect(logs.sort()).toEqual(['app-1 false', 'app-1 true', 'app-2 false', 'app-2 true'])
})
