/** Planted: the lab uses Node outside its folder `node`. */
import { readFileSync } from 'node:fs'

export const planted = readFileSync
