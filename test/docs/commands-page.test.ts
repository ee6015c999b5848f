/** `docs/reference/commands.md` says what the help says. `npx vitest run commands-page -u` regenerates it. */

import { Command, Help, Option } from 'commander'
import { expect, test } from 'vitest'
import { samsaProgram } from '../../src/cli/program.ts'
import { expectParts } from '../support/page-parts.ts'

/** Fewer are quicker to read again than to look up. */
const REPEATED_OPTIONS_MIN = 4

const help = new Help()
const program = samsaProgram([], () => undefined)

/** Most client commands have these options, so the page describes them once. */
const sharedOptions = program.commands
  .find((command) => command.name() === 'topics')!
  .commands[0]!.options.filter(({ long }) => /^--(bootstrap|command-config|format|json)$/.test(long!))

test('the page has the help of every command', () => {
  expect(sharedOptions).toHaveLength(4)
  return expectParts('reference/commands.md', {
    overview: () => `\n${overview()}\n`,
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
  const subcommands = command.commands.map(link)
  return [
    `${level} ${fullName(command)}`,
    `${description.replace(/^./, (first) => first.toUpperCase())}.${aliases && ` It is also called ${aliases}.`}`,
    command.registeredArguments.length === 0 ? '' : `\`\`\`text\n${fullName(command)} ${command.usage()}\n\`\`\``,
    ...described.map((argument) => `${code(argument.name())}: ${prose(help.argumentDescription(argument))}.`),
    ...optionTables(command),
    subcommands.length === 0 ? '' : `Commands: ${subcommands.join(', ')}.`,
    ...command.commands.flatMap((subcommand) => section(subcommand, `${level}#`)),
  ].filter((paragraph) => paragraph !== '')
}

/** An option that the shared ones or the previous subcommand describe is only named. */
function optionTables(command: Command): readonly string[] {
  const options = command.options.filter(({ hidden }) => !hidden)
  const siblings = command.parent === program ? [] : (command.parent?.commands ?? [])
  const previous = siblings[siblings.indexOf(command) - 1]
  const shared = options.filter((option) => isAmong(option, sharedOptions))
  const alike = options.filter((option) => !shared.includes(option) && isAmong(option, previous?.options ?? []))
  const repeated = alike.length >= REPEATED_OPTIONS_MIN ? alike : []
  const own = options.filter((option) => !shared.includes(option) && !repeated.includes(option))
  const groups = help.groupItems(own, own, ({ helpGroupHeading }) => helpGroupHeading ?? '')
  const names = (members: readonly Option[]) => members.map(({ long }) => code(long!)).join(', ')
  return [
    ...[...groups].flatMap(([heading, members]) => [prose(heading), table('option', members.map(optionRow))]),
    repeated.length === 0 ? '' : `As for ${link(previous!)}: ${names(repeated)}.`,
    shared.length === 0 ? '' : `[Shared options](#shared-options): ${names(shared)}.`,
  ]
}

/** Returns false for an option under a heading, which must stay there because the heading says when it applies. */
function isAmong(option: Option, others: readonly Option[]): boolean {
  const isSame = (other: Option) => optionRow(other).join() === optionRow(option).join()
  return option.helpGroupHeading === undefined && others.some(isSame)
}

function optionRow(option: Option): readonly [term: string, meaning: string] {
  return [code(option.flags), help.optionDescription(option)]
}

/** A link to each command, in the groups of `samsa --help`. */
function overview(): string {
  return [...Map.groupBy(program.commands, (command) => command.helpGroup())]
    .map(([heading, members]) => `- **${heading}** ${members.map(link).join(', ')}`)
    .join('\n')
}

function link(command: Command): string {
  return `[${code(command.name())}](#${fullName(command).replaceAll(' ', '-')})`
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
