/** Planted: imports the type of its own importer. */
import type { Owner } from './owner.ts'

export const part = (owner: Owner): string => owner.name
