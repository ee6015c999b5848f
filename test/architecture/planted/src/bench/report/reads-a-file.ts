/** Planted: a report uses Node. */
import { readFileSync } from 'node:fs'

export const planted = readFileSync
