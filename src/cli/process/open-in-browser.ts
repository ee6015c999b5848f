/** Opens a file in the user's browser. */

import { spawn } from 'node:child_process'

/** Uses the system's opener. If there is none, the user can still open the printed address. */
export function openInBrowser(path: string): void {
  const [command, ...args] =
    process.platform === 'darwin'
      ? ['open', path]
      : process.platform === 'win32'
        ? ['explorer.exe', path]
        : ['xdg-open', path]
  const opener = spawn(command!, args, { stdio: 'ignore', detached: true })
  opener.on('error', () => process.stderr.write('open this address in a browser\n'))
  opener.unref()
}
