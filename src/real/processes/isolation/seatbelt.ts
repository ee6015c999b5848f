/**
 * The sandbox of macOS, as a profile for `sandbox-exec`. Of the rules that match, the last one counts. It has no namespaces, so a
 * program shares the machine's loopback, and can tell whether a file exists.
 */

import { realpathSync } from 'node:fs'
import { type Confinement, type Rule, rulesOf } from './view.ts'

const SYSTEM = [
  '/usr',
  '/bin',
  '/sbin',
  '/System/Library',
  '/System/Volumes/Preboot/Cryptexes',
  '/Library/Apple',
  '/Library/Developer',
  '/Library/Frameworks',
  '/Library/Java',
  '/Applications/Xcode.app',
  '/opt/homebrew',
  '/opt/local',
  '/private/etc/hosts',
  '/private/etc/ssl/openssl.cnf',
  '/private/var/db/dyld',
  '/private/var/db/timezone',
  '/private/var/select',
]

const BASE = [
  '(version 1)',
  '(deny default)',
  '(allow process-exec process-fork file-read-metadata sysctl-read ipc-posix-sem)',
  // It returns the environment of other processes.
  '(deny sysctl-read (sysctl-name-prefix "kern.procargs"))',
  '(allow signal process-info* (target same-sandbox))',
  '(allow mach-lookup (global-name "com.apple.system.opendirectoryd.libinfo") (global-name "com.apple.bsd.dirhelper"))',
  '(allow file-read* (literal "/") (literal "/dev/random") (literal "/dev/urandom") (literal "/dev/zero"))',
  '(allow file-read* file-write-data (literal "/dev/null") (subpath "/dev/fd"))',
  '(allow network-bind network-inbound (local ip "localhost:*"))',
  '(allow network-outbound (remote ip "localhost:*"))',
]

const OPERATIONS: Readonly<Record<Rule['access'], string>> = {
  hidden: 'deny file-read-data',
  readable: 'allow file-read-data file-read-xattr',
  writable: 'allow file-read-data file-read-xattr file-write*',
}

export const seatbelt: Confinement = {
  name: 'sandbox-exec',
  argumentsFor({ readable, writable, hidden }) {
    const rules = rulesOf({ readable: [...SYSTEM, ...readable.map((path) => realpathSync(path))], writable, hidden })
    // The paths are parameters, so that no name can change the profile.
    const profile = [...BASE, ...rules.map(({ access }, at) => `(${OPERATIONS[access]} (subpath (param "P${at}")))`)]
    return [...rules.flatMap(({ path }, at) => ['-D', `P${at}=${path}`]), '-p', profile.join('\n')]
  },
}
