/**
 * Cleans up if this process dies abruptly, for example by SIGKILL. The guard kills the brokers, including paused ones
 * that would never notice, and restores the terminal's cursor, screen and input mode. It is a shell that reads one line
 * from this process for each change of state, and acts on the last line when the pipe closes. Windows has no guard, but
 * it cannot pause processes either.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { LEAVE_SCREEN } from './terminal-codes.ts'

/** What the guard must clean up. */
export interface Guarded {
  /** The processes to kill. */
  readonly pids: readonly number[]
  readonly hasTerminal: boolean
}

/**
 * Each input line is `SCREEN PID PID …`, where SCREEN is 1 while samsa holds the terminal. The job control signals are
 * ignored, because they would stop a background process that writes to the terminal.
 */
const SCRIPT = `
trap '' HUP INT QUIT TERM TSTP TTIN TTOU
modes=$( (stty -g </dev/tty) 2>/dev/null)
screen=0 pids=
while read -r screen pids; do last="$screen $pids"; done
set -- $last
[ $# -gt 0 ] || exit 0
screen=$1
shift
for pid; do kill -KILL "$pid" 2>/dev/null; done
if [ "$screen" = 1 ]; then
  [ -n "$modes" ] && stty "$modes" </dev/tty
  printf '${LEAVE_SCREEN.replaceAll('\u001b', '\\033')}' >/dev/tty
fi`

export class Guard {
  readonly #shell: ChildProcess | undefined

  constructor() {
    if (process.platform === 'win32') return
    const shell = spawn('sh', ['-c', SCRIPT], { stdio: ['pipe', 'ignore', 'ignore'] })
    // Without a shell, the brokers still exit when they notice that this process is gone.
    shell.on('error', () => undefined)
    shell.stdin.on('error', () => undefined)
    shell.unref()
    this.#shell = shell
  }

  /** Replaces what the guard must clean up. */
  update({ pids, hasTerminal }: Guarded): void {
    this.#shell?.stdin?.write(`${hasTerminal ? 1 : 0} ${pids.join(' ')}\n`)
  }
}
