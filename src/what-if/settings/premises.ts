/**
 * What the search takes for granted. Almost every file has settings that matter only if they break one of these premises, such as an
 * address. They are not modelled, and the result names them with their premise, but they leave no gate undecided.
 */

import type { Names } from './names.ts'

/** Each follows "The answers assume that". */
export const premiseWords = {
  disk: 'the folders are on a disk that survives a reboot',
  connections: 'names, addresses and credentials are right, and stay valid',
  load: 'brokers and clients keep up with the load',
  segments: 'no segment is closed during an incident',
  encoding: 'the clients can encode and decode each record',
  plugins: 'plugins do not disturb the work',
} as const

export type Premise = keyof typeof premiseWords

/** The settings that each premise covers. The first that has a name counts. */
export type Premises = Readonly<Partial<Record<Premise, Names>>>

export function premiseOf(premises: Premises, name: string): Premise | undefined {
  return Object.entries(premises).find(([, names]) => names.has(name))?.[0] as Premise | undefined
}
