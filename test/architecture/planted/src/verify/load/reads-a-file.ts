/** Planted: the load uses Node. */
import { readFileSync } from 'node:fs'

export const planted = readFileSync
