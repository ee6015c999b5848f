/** `docs/reference/commands.md` says what the help says. `npx vitest run commands-page -u` regenerates it. */

import { Command, Help, Option } from 'commander'
import { expect, test } from 'vitest'
import { samsaProgram } from '../../src/cli/program.ts'
import { expectParts } from '../support/page-parts.ts'

const help = new Help()

test('the page has the help of every command', () => {
  const program = samsaProgram([], () => undefined)
  return expectParts('reference/commands.md', {
    overview: () => `\n${commandTable(program)}\n`,
    'exit codes': () => `\n${printedHelp(program).match(/(?<=^Exit codes: ).*/ms)![0]}`,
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
  return [
    `${level} ${fullName(command)}`,
    `${description.replace(/^./, (first) => first.toUpperCase())}.${aliases && ` It is also called ${aliases}.`}`,
    `\`\`\`text\n${fullName(command)} ${command.usage()}\n\`\`\``,
    table(
      'argument',
      described.map((argument) => [code(argument.name()), help.argumentDescription(argument)]),
    ),
    ...optionTables(command),
    commandTable(command),
    ...command.commands.flatMap((subcommand) => section(subcommand, `${level}#`)),
  ].filter((paragraph) => paragraph !== '')
}

function optionTables(command: Command): readonly string[] {
  const options = command.options.filter(({ hidden }) => !hidden)
  const groups = help.groupItems(options, options, ({ helpGroupHeading }) => helpGroupHeading ?? '')
  return [...groups].flatMap(([heading, members]) => [
    prose(heading),
    table(
      'option',
      members.map((option) => [code(option.flags), help.optionDescription(option)]),
    ),
  ])
}

function commandTable({ commands }: Command): string {
  const link = (name: string) => `[${code(name)}](#${name.replaceAll(' ', '-')})`
  return table(
    'command',
    commands.map((command) => [link(fullName(command)), command.description()]),
  )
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

function printedHelp(command: Command): string {
  const parts: string[] = []
  command.configureOutput({ writeOut: (text) => parts.push(text) }).outputHelp()
  return parts.join('')
}
