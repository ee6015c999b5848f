/** What `samsa chaos -- COMMAND` leaves behind after a signal. The brokers and relays are in its own process, so their ports end with it. */

import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { service } from '../support/commands/service-runs.ts'
import { withoutLinux } from '../support/platform.ts'
import { processOf, processTree } from '../support/processes/process-tree.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const WARM_UP_MS_MAX = 300_000

const { start, path } = samsaInTests()
const isAlive = (pid: number): boolean => (processOf(pid)?.state ?? 'Z') !== 'Z'

/** Starts a program outside the process group of the shell, and creates the file when that runs. */
const detached = (file: string): string => `setsid sh -c 'touch ${file}; sleep 300' & wait`

test.for(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
  'after %s nothing is left, even if the service and the check have just started programs in other process groups',
  async (signal, { skip }) => {
    skip(...withoutLinux)
    const wrapper = `"$@" & until [ -e invoices ]; do sleep 0.1; done; ${detached('helper')}`
    const check = `[ -e invoices ] || exit 1; ${detached('checker')}`
    const command = ['sh', '-c', wrapper, 'sh', ...service('file')]
    const temporary = path("user's temp")
    const folders = () => readdirSync(temporary).filter((name) => name.startsWith('samsa-'))
    mkdirSync(temporary)
    const samsa = start(['chaos', '--input', 'orders', '--check', check, '--', ...command], { TMPDIR: temporary })
    const areRunning = () => existsSync(path('helper')) && existsSync(path('checker'))
    await expect.poll(areRunning, { timeout: WARM_UP_MS_MAX }).toBe(true)
    const pids = processTree(samsa.child.pid!).map(({ pid }) => pid)
    onTestFinished(() => {
      for (const pid of pids.filter(isAlive)) process.kill(pid, 'SIGKILL')
    })
    expect(folders()).toHaveLength(1)
    samsa.child.kill(signal)
    expect((await samsa.ended).code).toBe(signal === 'SIGKILL' ? null : 130)
    await expect.poll(() => pids.filter(isAlive)).toEqual([])
    await expect.poll(folders).toEqual([])
  },
)
