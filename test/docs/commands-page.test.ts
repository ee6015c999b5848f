/** `docs/reference/commands.md` says what the help says. `npx vitest run commands-page -u` regenerates it. */

import { Command, Help, Option } from 'commander'
import { expect, test } from 'vitest'
import { samsaProgram } from '../../src/cli/program.ts'
import { expectParts } from '../support/page-parts.ts'

const help = new Help()
const program = samsaProgram([], () => undefined)

/** Most client commands have these options, so the page describes them once. */
const sharedOptions = program.commands
  .find((command) => command.name() === 'topics')!
  .commands[0]!.options.filter(({ long }) => /^--(bootstrap|command-config|format|json)$/.test(long!))

test('the page has the help of every command', () => {
  expect(sharedOptions).toHaveLength(4)
  return expectParts('reference/commands.md', {
    overview: () => `\n${commandTable(program)}\n`,
    'shared options': () => `\n${table('option', sharedOptions.map(optionRow))}\n`,
    commands: () => `\n${program.commands.flatMap((command) => section(command, '##')).join('\n\n')}\n`,
  })
})

test('a help text cannot break its table, and hidden options stay hidden', () => {
  const command = new Command('a')
    .option('--only <id|round>', 'like --all, in reports/<date> or a|b')
    .addOption(new Option('--member').hideHelp())
  const text = section(command, '##').join('\n')
  expect(text).toContain('| `--only <id\\|round>` | like `--all`, in `reports/<date>` or a\\|b |')
  expect(text).not.toContain('--member')
})

/** The paragraphs about a command and its subcommands. */
function section(command: Command, level: string): readonly string[] {
  const description = prose(command.description())
  const aliases = command.aliases().map(code).join(' or ')
  const described = help.visibleArguments(command)
  const subcommands = command.commands.map((subcommand) => link(subcommand.name(), subcommand))
  return [
    `${level} ${fullName(command)}`,
    `${description.replace(/^./, (first) => first.toUpperCase())}.${aliases && ` It is also called ${aliases}.`}`,
    `\`\`\`text\n${fullName(command)} ${command.usage()}\n\`\`\``,
    table(
      'argument',
      described.map((argument) => [code(argument.name()), help.argumentDescription(argument)]),
    ),
    ...optionTables(command),
    subcommands.length === 0 ? '' : `Commands: ${subcommands.join(', ')}.`,
    ...command.commands.flatMap((subcommand) => section(subcommand, `${level}#`)),
  ].filter((paragraph) => paragraph !== '')
}

function optionTables(command: Command): readonly string[] {
  const options = command.options.filter(({ hidden }) => !hidden)
  const shared = options.filter(isShared).map(({ long }) => code(long!))
  const own = options.filter((option) => !isShared(option))
  const groups = help.groupItems(own, own, ({ helpGroupHeading }) => helpGroupHeading ?? '')
  return [
    shared.length === 0 ? '' : `[Shared options](#shared-options): ${shared.join(', ')}.`,
    ...[...groups].flatMap(([heading, members]) => [prose(heading), table('option', members.map(optionRow))]),
  ]
}

/** An option under a heading stays there, because the heading says when it applies. */
function isShared(option: Option): boolean {
  const isSame = (other: Option) => optionRow(other).join() === optionRow(option).join()
  return option.helpGroupHeading === undefined && sharedOptions.some(isSame)
}

function optionRow(option: Option): readonly [term: string, meaning: string] {
  return [code(option.flags), help.optionDescription(option)]
}

function commandTable({ commands }: Command): string {
  return table(
    'command',
    commands.map((command) => [link(fullName(command), command), command.description()]),
  )
}

function link(text: string, command: Command): string {
  return `[${code(text)}](#${fullName(command).replaceAll(' ', '-')})`
}

/** The columns are not aligned, so that a changed help text changes one line. */
function table(head: string, rows: readonly (readonly [term: string, meaning: string])[]): string {
  if (rows.length === 0) return ''
  return [[head, 'meaning'], ['---', '---'], ...rows.map(([term, meaning]) => [term, prose(meaning)])]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n')
}

/** Marks flags as code, and also words that Markdown would take for a tag, a link or emphasis. */
function prose(text: string): string {
  return text.replace(/--[a-z][\w-]*|'\{.*?\}'|\w+\(.*?\)|[^\s(']*(?:[<{*_$@]|:\/\/)(?:\S*[^\s,;)'])?/g, code)
}

function code(text: string): string {
  return `\`${text}\``
}

function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`
}
