/** `samsa course up`: runs a real cluster with the solutions in the current directory, until it is stopped or one of them fails. */

import { createInterface } from 'node:readline'
import { readLabPage } from '../../campaign/report/lab-file.ts'
import { freePorts } from '../../cluster/brokers/prepare-quorum.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { problemText } from '../../course/checker/verdict.ts'
import { Watchdog } from '../../course/checker/watchdog.ts'
import { Failure } from '../../course/engine/failure.ts'
import { compile, Solution } from '../../course/engine/solution.ts'
import { isStarted } from '../../course/folder/course-folder.ts'
import { BROKERS, startOwnCluster } from '../../course/own-cluster.ts'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { LivePicture } from '../../lab/node/live/live-picture.ts'
import { TemporaryFolder } from '../../real/processes/temporary-folder.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { serveControl } from '../../testing/control/server.ts'
import { messageOf } from '../../world/message-of.ts'
import { serverOptionsOf } from '../broker/up-controlled.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type StopOptions, StopRequests } from '../process/stop-requests.ts'
import { say } from './say.ts'
import { currentFolder } from './selection.ts'

export interface UpOptions extends StopOptions {
  readonly port: number
  readonly ui?: boolean
}

const START_MS_MAX = 30_000

const usage = inBoth(
  'Type "kill 2" or "start 2" to crash or restart a broker. Ctrl-C deletes the cluster.',
  '"kill 2"나 "start 2"를 입력하면 브로커를 강제 종료하거나 다시 시작합니다. Ctrl-C를 누르면 클러스터가 삭제됩니다.',
)

/** Ends the process, because a student's service cannot be asked to stop. */
export async function upCourse(names: readonly string[], options: UpOptions): Promise<void> {
  const { language, works } = currentFolder(names)
  const used = works.filter(({ assignment, source }) => names.length > 0 || isStarted(assignment, source))
  if (used.length === 0)
    throw wrongUsage(`no assignment in this folder is started; solve one, or name it: ${samsaCommand()} course up log`)
  const files = used.map(({ source }) => source.file).join(', ')
  const { port, ui } = options
  const live = ui ? { picture: new LivePicture(), serving: serverOptionsOf({ ui }) } : undefined
  // A port that is taken is no mistake of a solution.
  await freePorts('127.0.0.1', BROKERS, port)
  const folder = new TemporaryFolder('samsa-course-')
  const directory = folder.path
  let cluster: Cluster | undefined
  process.on('exit', () => {
    for (const broker of cluster?.brokers ?? []) broker.kill()
    folder.remove()
  })
  const fail = (error: unknown): never => {
    const failure = error instanceof Failure ? error : stopped(files, messageOf(error))
    say(problemText(failure, failure.culprit([]), language))
    return process.exit(ExitCode.promiseBroken)
  }
  process.prependListener('uncaughtException', fail)
  void new StopRequests(options).asked.then(() => process.exit(ExitCode.ok))
  const parts = await Promise.all(
    used.map(async ({ assignment, source }) => ({
      assignment,
      solution: new Solution(await compile(source).catch(fail)),
    })),
  )
  const overdue = setTimeout(
    () => fail(inBoth('it did not get ready in time', '제한 시간 안에 시작하지 못했습니다')[language]),
    START_MS_MAX,
  )
  const controlled = await startOwnCluster({
    parts,
    directory,
    port,
    onlooker: live?.picture.onlooker,
    print: say,
    watch: Watchdog.start(language).watch,
    onMistake: fail,
  }).catch(fail)
  clearTimeout(overdue)
  cluster = (await controlled.session).cluster
  const { bootstrap, brokers } = cluster
  say(`ready ${bootstrap}`)
  say(
    inBoth(
      `Your Kafka runs with ${files}. Its data is in ${directory}. Try:`,
      `직접 만든 Kafka가 실행 중입니다(${files}). 데이터 위치: ${directory}`,
    )[language],
  )
  say(`echo hello | kcat -P -b ${bootstrap[0]} -t greetings\nkcat -C -e -b ${bootstrap[0]} -t greetings`, 2)
  if (live !== undefined) {
    const page = { html: readLabPage('live'), routes: live.picture.routes }
    const { url } = await serveControl(controlled, { ...live.serving, page })
    say(inBoth(`Open ${url}/ to see the cluster.`, `클러스터를 그림으로 보기: ${url}/`)[language])
  }
  say(usage[language])
  createInterface({ input: process.stdin }).on('line', (line) => void obey(line, brokers, language))
  setInterval(() => brokers.some(({ failure }) => failure && fail(failure)), 500)
}

async function obey(line: string, brokers: Cluster['brokers'], language: Language): Promise<void> {
  const [, verb, id] = /^\s*(kill|start)\s+(\d)\s*$/.exec(line) ?? []
  const broker = brokers.find((each) => String(each.id) === id)
  if (broker === undefined) return say(usage[language])
  try {
    await (verb === 'kill' ? broker.kill() : broker.start())
    say(
      (verb === 'kill'
        ? inBoth(`Broker ${id} is down.`, `브로커 ${id}: 종료됨`)
        : inBoth(`Broker ${id} is back.`, `브로커 ${id}: 다시 시작됨`))[language],
    )
  } catch (error) {
    say(messageOf(error))
  }
}

function stopped(files: string, reason: string): Failure {
  return new Failure(
    inBoth(
      `The cluster with ${files} has stopped: ${reason}\nTo look for the cause, run: ${samsaCommand()} course check`,
      `클러스터(${files})가 멈췄습니다: ${reason}\n다음 명령으로 원인을 찾아보세요: ${samsaCommand()} course check`,
    ),
  )
}
