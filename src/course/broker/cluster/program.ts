/** One run of a student's program: its processes, and the controller's side of its JSON lines. */

import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { describeEnd, type Exit } from '../../../real/processes/exit.ts'
import { ProcessGroup } from '../../../real/processes/process-group.ts'
import type { CommandLine } from '../../../real/processes/process-tree.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { jsonIn } from '../../../world/caught.ts'
import { deliver, piecesOf } from '../delivery.ts'
import { Mistake } from '../mistake.ts'
import { type Patience, WAIT_SECONDS } from '../patience.ts'

/** How the student's program is started. */
export interface Command {
  readonly argv: CommandLine
  readonly cwd: string
}

export interface ProgramOptions {
  readonly id: number
  readonly command: Command
  readonly directory: string
  readonly patience: Patience
  readonly onLine: (line: string) => void
}

const START_SECONDS = 10
const LINE_LENGTH_MAX = 1000

export class Program {
  /** The port that it has registered. */
  port: number | undefined
  /** Whether samsa has begun to end it. */
  mayExit = false
  readonly #id: number
  readonly #patience: Patience
  readonly #server: Server
  readonly #group: ProcessGroup
  #socket: Socket | undefined
  #partialLine = ''
  /** The versions of the lines that it has not confirmed. */
  readonly #unconfirmed = new Set<unknown>()

  static async start(options: ProgramOptions): Promise<Program> {
    const server = createServer({ noDelay: true }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return new Program(options, server)
  }

  private constructor({ id, command, directory, patience, onLine }: ProgramOptions, server: Server) {
    this.#id = id
    this.#patience = patience
    this.#server = server
    server.on('connection', (socket) => this.#accept(socket))
    const env = {
      ...process.env,
      BROKER_ID: String(id),
      BROKER_DIR: directory,
      CONTROLLER_PORT: String((server.address() as AddressInfo).port),
      // Python would lose its last lines in a kill, and could not print every text on Windows.
      PYTHONUNBUFFERED: '1',
      PYTHONIOENCODING: 'utf-8',
    }
    this.#group = new ProcessGroup({ env, onLine: (line) => onLine(secrets.hideInOutput(line)), ...command })
    void this.#group.ended.then((exit) => this.mayExit || patience.fail(new Mistake(endText(id, exit))))
  }

  async registered(): Promise<void> {
    // A child that leaves the process group can be found only while its parent runs.
    if (await this.#patience.until(() => this.port !== undefined, START_SECONDS)) return this.#group.survey()
    const what =
      this.#socket === undefined
        ? inBoth(
            `Broker ${this.#id} has not connected to CONTROLLER_PORT within ${START_SECONDS} s.`,
            `브로커 ${this.#id}: ${START_SECONDS}초 안에 CONTROLLER_PORT에 연결하지 않았습니다.`,
          )
        : inBoth(
            `Broker ${this.#id} has connected to the controller, but has not registered. End the line with \\n, and flush it.`,
            `브로커 ${this.#id}: 컨트롤러에 연결했지만 등록하지 않았습니다. 줄을 \\n으로 끝내고 플러시하세요.`,
          )
    throw new Mistake(what)
  }

  /** Sends a line, and waits until it is confirmed. */
  async apply(line: { readonly version: number }, isInPieces = false): Promise<void> {
    this.#unconfirmed.add(line.version)
    const bytes = Buffer.from(`${JSON.stringify(line)}\n`)
    if (isInPieces) for (const piece of piecesOf(bytes)) await deliver(this.#socket!, piece, this.#patience)
    else this.#socket!.write(bytes)
    if (await this.#patience.until(() => this.#unconfirmed.size === 0)) return
    throw new Mistake(
      inBoth(
        `Broker ${this.#id} has not confirmed this line with "applied" within ${WAIT_SECONDS} s:\n${JSON.stringify(line)}`,
        `브로커 ${this.#id}: ${WAIT_SECONDS}초 안에 다음 줄에 "applied"로 답하지 않았습니다.\n${JSON.stringify(line)}`,
      ),
    )
  }

  /** Not for Windows. A kill must follow. The program may exit before it, because a stop can make a system call fail. */
  freeze(isFrozen: boolean): void {
    this.mayExit = true
    this.#group.signal(isFrozen ? 'SIGSTOP' : 'SIGCONT')
  }

  /** Closes the controller's connection, and returns whether the program exits. */
  dismiss(): Promise<boolean> {
    this.mayExit = true
    this.#socket!.end()
    return this.#patience.until(() => this.#group.pid === undefined)
  }

  /** The signal is sent before this returns. It resolves when the processes are gone. */
  async kill(): Promise<void> {
    if (!this.mayExit) this.#group.survey()
    this.mayExit = true
    this.#group.kill()
    this.#server.close()
    await this.#group.ended
    this.#socket?.destroy()
  }

  #accept(socket: Socket): void {
    socket.on('error', () => socket.destroy())
    if (this.#socket !== undefined) return void socket.destroy()
    this.#socket = socket
    socket.setEncoding('utf8').on('data', (text: string) => {
      const lines = (this.#partialLine + text).split('\n')
      this.#partialLine = lines.pop()!
      const wrong =
        this.#partialLine.length > LINE_LENGTH_MAX ? this.#partialLine : lines.find((line) => !this.#take(line))
      this.#patience.notify()
      if (wrong === undefined) return
      socket.pause()
      this.#patience.fail(new Mistake(this.#unexpected(wrong.slice(0, 200))))
    })
  }

  /** Returns whether the line is one that the controller waits for. */
  #take(line: string): boolean {
    const { type, port, version } = parsed(line)
    if (this.port !== undefined) return type === 'applied' && this.#unconfirmed.delete(version)
    if (type !== 'register' || !Number.isInteger(port) || Number(port) < 1 || Number(port) > 0xffff) return false
    this.port = Number(port)
    return true
  }

  #unexpected(line: string): Bilingual {
    const expected =
      this.port === undefined ? '{"type":"register","port":PORT}' : '{"type":"applied","version":VERSION}'
    return inBoth(
      `Broker ${this.#id} has sent the controller an unexpected line: ${line}\nThe controller takes ${expected}, once, with a number.`,
      `브로커 ${this.#id}: 컨트롤러에 예상 밖의 줄을 보냈습니다: ${line}\n컨트롤러는 숫자가 담긴 ${expected} 줄을 한 번만 받습니다.`,
    )
  }
}

function parsed(line: string): Readonly<Record<string, unknown>> {
  return Object(jsonIn(line))
}

function endText(id: number, exit: Exit): Bilingual {
  if (exit.kind === 'unstarted') {
    return inBoth(
      `The command ${describeEnd(exit)}. Check that it runs in this folder.`,
      `명령을 시작하지 못했습니다(${exit.error}). 이 폴더에서 실행되는지 확인하세요.`,
    )
  }
  return inBoth(
    `Broker ${id} ${describeEnd(exit)}. It must keep running, in the foreground, until samsa ends it.`,
    `브로커 ${id}: 종료되었습니다(${exit.kind === 'code' ? `종료 코드 ${exit.code}` : exit.signal}). samsa가 끝낼 때까지 포그라운드에서 계속 실행되어야 합니다.`,
  )
}
