/** Planted: closes a circle with `part.ts`. */
import { part } from './part.ts'

export interface Owner {
  readonly name: string
}

export const greeting = part({ name: 'owner' })
