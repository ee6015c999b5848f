/** Planted: a service uses Node outside its folder `node`. */
import { readFileSync } from 'node:fs'

export const planted = readFileSync
