/** Turns the repository's Markdown into the site's: addresses, links, anchors and the sidebar. It reads no file. */

import { posix } from 'node:path'

/** An entry point of the package, with its typedoc page and that of each export. */
export interface EntryPoint {
  readonly name: string
  readonly page: string
  readonly exports: ReadonlyMap<string, string>
}

export interface SidebarGroup {
  readonly text: string
  readonly link: string
  readonly collapsed: boolean
  readonly items: { readonly text: string; readonly link: string }[]
}

export const INDEX = 'docs/README.md'

const CODE_OR_LINK = /^ *(`{3,})[\s\S]*?^ *\1|(`+)[\s\S]*?\2|(\]\(|(?:src|href)="|^\[[^\]]+\]: )([^\s")]+)/gm

/** A line of a story has fewer: its time, its actor and its event. */
const TABLE_COLUMNS_MIN = 5

/** Whether the site has this file as it is, and not as a page of VitePress. */
export function isCopied(path: string): boolean {
  return /\.(html|svg|png|jpg|gif|webp)$/.test(path)
}

/** Where a file or folder of the repository is in the site. VitePress takes a page's language from its folder. */
export function addressOf(path: string): string {
  if (isCopied(path)) return `/${path}`
  // Static hosts leave out names that start with a dot.
  const visible = `/${path}`.replaceAll('/.', '/dot-')
  if (!path.endsWith('.md')) return `/files${visible}.md`
  return visible.replace(/^(.*)\.ko\.md$/, '/ko$1.md').replace(/\/README\.md$/, '/index.md')
}

/** Points the relative links of a page at the site. `targets` has their paths in the repository. */
export function relink(path: string, source: string): { readonly text: string; readonly targets: readonly string[] } {
  const targets: string[] = []
  const text = source.replace(CODE_OR_LINK, (whole, _fence, _ticks, opening?: string, link?: string) => {
    if (link === undefined || /^([a-z]+:|#)/.test(link)) return whole
    const file = link.split('#')[0]!
    const target = posix.join(posix.dirname(path), file).replace(/\/$/, '')
    targets.push(target)
    return opening + addressOf(target) + link.slice(file.length)
  })
  return { text, targets }
}

/** The anchor that GitHub gives a heading. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')
}

/**
 * One group for each section of the index, with the pages of its list under their own titles. A page appears once, and in
 * `language` if the index links to such a translation.
 */
export function sidebarOf(read: (path: string) => string, language: 'en' | 'ko'): SidebarGroup[] {
  const index = read(INDEX)
  const linked = relink(INDEX, index).targets
  const unlisted = new Set(linked.filter((path) => /(?<!\.ko)\.md$/.test(path)))
  const itemOf = (english: string) => {
    const path = linked.find((each) => each === english.replace(/md$/, `${language}.md`)) ?? english
    return { text: /^# (.*)/m.exec(read(path))?.[1]?.replaceAll('`', '') ?? path, link: addressOf(path) }
  }
  const [, ...sections] = index.split(/^## /m)
  return sections.map((section) => {
    const text = section.split('\n')[0]!
    const list = section.match(/^(- |\d+\. | {2}).*/gm) ?? []
    const pages = relink(INDEX, list.join('\n')).targets.filter((path) => unlisted.delete(path))
    return { text, link: `/docs/#${anchorOf(text)}`, collapsed: true, items: pages.map(itemOf) }
  })
}

/** Whether the long lines of a code block may wrap. Those of output may, unless that would break a table's columns or a drawing. */
export function mayWrap(language: string, content: string): boolean {
  const hasColumns = (line: string) => line.trim().split(/ {2,}/).length >= TABLE_COLUMNS_MIN
  return /^(text|console)$/.test(language) && !/[─-╿]/.test(content) && !content.split('\n').some(hasColumns)
}

/** A page that shows a source file. */
export function listingOf(path: string, source: string): string {
  const fence = '`'.repeat(Math.max(2, ...(source.match(/`+/g) ?? []).map(({ length }) => length)) + 1)
  const language = posix
    .extname(path)
    .slice(1)
    .replace(/^[cm](?=[jt]s$)/, '')
  return `# \`${path}\`\n\n${fence}${language}\n${source.trimEnd()}\n${fence}\n`
}

/** In each section that is named for an entry point, links the names of its exports to their typedoc pages. */
export function linkExports(text: string, entryPoints: readonly EntryPoint[]): string {
  const sections = text.split(/^(?=## )/m).map((section) => {
    const entry = entryPoints.find(({ name }) => section.startsWith(`## ${name}\n`))
    if (entry === undefined) return section
    const linked = section.replace(/(?<!\[)`(\w+)`/g, (code, name: string) =>
      entry.exports.has(name) ? `[${code}](${entry.exports.get(name)})` : code,
    )
    return `${linked}\n[All exports of ${entry.name}, with their types](${entry.page})\n\n`
  })
  return sections.join('')
}
