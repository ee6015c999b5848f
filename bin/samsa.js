#!/usr/bin/env node
import * as nodeModule from 'node:module'

// These commands run from a bundle, which starts faster (build/command.mjs). The others run from single modules, so that
// a stack trace from a simulation names the source files.
const BUNDLED = [
  'up',
  'format',
  'info',
  'doctor',
  'topics',
  'produce',
  'consume',
  'groups',
  'transactions',
  'mirror',
  'registry',
]

// From 22.8 on, Node can cache compiled code for the next start.
nodeModule.enableCompileCache?.()
const args = process.argv.slice(2)
const { main } = await (BUNDLED.includes(args[0]) ? import('../dist/command/main.js') : import('../dist/cli/main.js'))
await main(args)
