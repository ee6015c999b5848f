/** Looks at a process and its descendants, on Linux. */

import { readdirSync, readFileSync } from 'node:fs'

interface Process {
  readonly pid: number
  readonly parent: number
  /** `T` while it is suspended, and `Z` if it has ended. */
  readonly state: string
  /** With that of the children that it has waited for. */
  readonly cpuMs: number
}

export function processTree(root: number): readonly Process[] {
  const all = readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (processOf(Number(name)) ?? []) : []))
  const tree = all.filter(({ pid }) => pid === root)
  for (const { pid } of tree) tree.push(...all.filter(({ parent }) => parent === pid))
  return tree
}

/** Returns undefined if it does not exist. */
export function processOf(pid: number): Process | undefined {
  try {
    const [state, parent, ...rest] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
    const ticks = rest.slice(9, 13).reduce((sum, each) => sum + Number(each), 0)
    return { pid, parent: Number(parent), state: state!, cpuMs: ticks * 10 }
  } catch {
    return undefined
  }
}
