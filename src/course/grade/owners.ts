/**
 * Sorts submitted files by student. A file belongs to the first of these that it has:
 *
 * 1. the student that a learning platform has put into its path;
 * 2. the nearest folder with the course's marker;
 * 3. the student in its name, if its folder is shared by the class;
 * 4. its folder, without subfolders such as `src`.
 */

import { basename, dirname, join, resolve } from 'node:path'
import { likeliest, type PlatformName, platformNameOf, studentNumberIn } from '../../lab/node/grade/senders.ts'
import type { SubmittedFile } from '../../lab/node/grade/submitted-files.ts'
import { assignmentNamed } from '../assignments/table.ts'
import { MARKER } from '../folder/course-folder.ts'
import { isMarker, labelIn, type SolutionName, solutionNameOf, withoutCopy } from './solution-files.ts'

/** Each field is empty if the paths do not tell it. */
export interface Student {
  readonly name: string
  readonly number: string
  /** On the learning platform. */
  readonly id: string
}

export interface OwnedFile {
  readonly file: SubmittedFile
  /** Without what a platform has added. */
  readonly name: string
  readonly solution: SolutionName | undefined
  /** The student's folder, or the file itself if that folder is shared. */
  readonly home: string
  /** Whether it is directly in a folder with the marker. */
  readonly isMarked: boolean
  /** Higher for a later upload. */
  readonly upload: number
}

export interface Owner {
  readonly student: Student
  readonly files: readonly OwnedFile[]
  /** Whether these are the files without a student's name in a shared folder. */
  readonly isAnonymous: boolean
}

export interface Layout {
  /** The paths that were given. */
  readonly roots: readonly string[]
  /** Whether all files are known to come from one student. */
  readonly isOneStudent: boolean
}

interface Placed extends OwnedFile {
  readonly sender: (PlatformName & { readonly path: string }) | undefined
  /** Undefined for a file that is in no student's folder. */
  readonly folder: string | undefined
}

const SUBFOLDER = /^(src|source|sources|lib|code|solutions?|[jt]s|dist|build|out)$/i
/** Google Drive names the archive of a folder like this. */
const DRIVE_ARCHIVE = /-\d{8}T\d{6}Z(-\d+)+(\.zip)?$/

/** `strays` are the files of nobody who has a solution or a marker. */
export function ownersOf(
  files: readonly SubmittedFile[],
  layout: Layout,
): { readonly owners: readonly Owner[]; readonly strays: readonly SubmittedFile[] } {
  const placed = place(files, layout)
  const shared = sharedFolders(placed, layout)
  const isShared = ({ sender, folder }: Placed): boolean => sender === undefined && shared.has(folder!)
  const keyOf = (each: Placed): string | undefined => {
    const { sender, folder, solution } = each
    if (sender !== undefined) return `${dirname(sender.path)}\0\0${sender.key}`
    if (!isShared(each)) return folder && firstUploadOf(folder).path
    return solution && `${folder}\0${solution.label.toLowerCase()}`
  }
  const groups = new Map<string | undefined, Placed[]>()
  for (const each of placed) {
    const label = isShared(each) ? each.solution?.label : ''
    const key = keyOf(each)
    groups.getOrInsert(key, []).push(label ? { ...each, home: each.file.path } : each)
  }
  const hasWork = (group: readonly Placed[]): boolean => group.some(({ solution, name }) => solution || isMarker(name))
  const kept = [...groups].flatMap(([key, group]) => (key !== undefined && hasWork(group) ? [group] : []))
  const folders = kept.map(([first]) => first!.sender?.path ?? (isShared(first!) ? first!.home : first!.folder!))
  const names = distinctNames(folders, layout.roots)
  const owners = kept.map((group, index): Owner => {
    const first = group[0]!
    const label = isShared(first) ? first.solution!.label : undefined
    const name = label === undefined || (label === '' && kept.length === 1) ? names[index]! : label
    const student = studentOf(group, name, folders[index]!)
    return { student, files: group, isAnonymous: label === '' }
  })
  const owned = new Set(kept.flat().map(({ file }) => file))
  return { owners, strays: files.filter((file) => !owned.has(file)) }
}

function place(files: readonly SubmittedFile[], { roots }: Layout): readonly Placed[] {
  const marked = new Set(files.flatMap(({ path }) => (basename(path) === MARKER ? dirname(path) : [])))
  const crowded = crowdedFolders(files, roots)
  const placed = files.map((file): Placed => {
    const text = 'text' in file ? file.text : ''
    const markedFolder = parentsOf(file.path).find((parent) => marked.has(parent))
    const sender = senderIn(file.path, crowded)
    const name = (sender?.path === file.path ? sender.original : basename(file.path)).normalize('NFC')
    const solution = solutionNameOf(name, text)
    const folder = markedFolder ?? (solution && withoutSubfolders(dirname(file.path), roots))
    const isLoose = sender !== undefined && !`${folder}`.startsWith(sender.path)
    const home = isLoose ? sender.path : (folder ?? file.path)
    const upload = sender?.upload ?? firstUploadOf(dirname(file.path)).upload
    return { file, name, solution, sender, folder, home, upload, isMarked: !isLoose && marked.has(dirname(file.path)) }
  })
  const folders = new Set(placed.flatMap(({ sender, folder }) => (sender === undefined ? (folder ?? []) : [])))
  return placed.map((each) =>
    each.folder === undefined ? { ...each, folder: parentsOf(each.file.path).find((path) => folders.has(path)) } : each,
  )
}

/** A guess is wrong if it takes the assignment out of a file's name, or if its folder or archive has a whole class. */
function senderIn(path: string, crowded: ReadonlySet<string>): Placed['sender'] {
  const names = [path, ...parentsOf(path)].reverse().flatMap((part) => {
    const name = platformNameOf(basename(part).normalize('NFC'))
    if (name === undefined) return []
    const hidesName = part === path && !solutionNameOf(name.original, '') && solutionNameOf(basename(path), '')
    return name.isGuess && (hidesName || crowded.has(part)) ? [] : { path: part, ...name }
  })
  return likeliest(names)
}

/** The folders and archives that have several students' folders in them, and the folders that were given. */
function crowdedFolders(files: readonly SubmittedFile[], roots: readonly string[]): ReadonlySet<string> {
  const given = roots.flatMap((root) => parentsOf(join(root, '_')))
  const crowded = new Set(given.filter((path) => !/\.zip$/i.test(path)))
  const seen = new Set<string>()
  const works = files.filter(({ path }) => basename(path) === MARKER || solutionNameOf(basename(path), ''))
  for (const folder of new Set(works.map(({ path }) => withoutSubfolders(dirname(path), roots)))) {
    for (const parent of parentsOf(folder)) (seen.has(parent) ? crowded : seen).add(parent)
  }
  return crowded
}

function withoutSubfolders(folder: string, roots: readonly string[]): string {
  const name = basename(folder)
  const isInner = SUBFOLDER.test(name) || assignmentNamed(name.toLowerCase()) !== undefined
  return isInner && !isRoot(folder, roots) ? withoutSubfolders(dirname(folder), roots) : folder
}

/** A folder without the marker is the class's if it was given, comes from Google Classroom, or has the names of several students. */
function sharedFolders(placed: readonly Placed[], { roots, isOneStudent }: Layout): ReadonlySet<string> {
  const marked = new Set(placed.flatMap(({ file }) => (basename(file.path) === MARKER ? dirname(file.path) : [])))
  const labels = new Map<string, Set<string>>()
  for (const { sender, folder, solution } of isOneStudent ? [] : placed) {
    if (sender !== undefined || solution === undefined || marked.has(folder!)) continue
    labels.set(folder!, (labels.get(folder!) ?? new Set<string>()).add(solution.label.toLowerCase()))
  }
  // Several folders that are given, as by `class/*`, are the students' own.
  const given = roots.length === 1 ? roots : roots.map((root) => dirname(root))
  const isGiven = (folder: string): boolean => isRoot(folder, given)
  const isShared = (folder: string, all: ReadonlySet<string>): boolean =>
    isGiven(folder) ||
    [folder, dirname(folder)].some((path) => DRIVE_ARCHIVE.test(path)) ||
    [...all].filter(Boolean).length > 1
  return new Set([...labels].flatMap(([folder, all]) => (isShared(folder, all) ? folder : [])))
}

/** `20231240 (1).zip` replaces `20231240.zip`. Without a student number, such archives may come from two students. */
function firstUploadOf(folder: string): { readonly path: string; readonly upload: number } {
  const [, before, name = ''] = /^(.*?)([^\\/]*\d{5}[^\\/]*)\.zip(?:\/|$)/i.exec(folder) ?? []
  const isStudents = before !== undefined && /^(?:\D*\d{5,}\D*)$/.test(withoutCopy(name).stem)
  if (!isStudents) return { path: folder, upload: 0 }
  const { stem, copy } = withoutCopy(name)
  return { path: before + stem + folder.slice(before.length + name.length), upload: copy }
}

/** For each path, the first part that is not common to all, and as many more as it takes to tell it from the others. */
function distinctNames(paths: readonly string[], roots: readonly string[]): readonly string[] {
  const split = (path: string) => resolve(path).normalize('NFC').split(/[\\/]/)
  const all = paths.map(split)
  const [first = []] = all
  const differsAt = first.findIndex((part, at) => all.some((parts) => parts[at] !== part))
  const common = differsAt < 0 ? split(roots[0]!).length : differsAt
  const counts = new Map<string, number>()
  const prefixesOf = (parts: readonly string[]): readonly string[] => {
    const own = parts.slice(Math.min(common, parts.length - 1))
    return own.map((_, at) => own.slice(0, at + 1).join('/'))
  }
  for (const prefix of all.flatMap(prefixesOf)) counts.set(prefix, (counts.get(prefix) ?? 0) + 1)
  return all.map(prefixesOf).map((prefixes) => prefixes.find((each) => counts.get(each) === 1) ?? prefixes.at(-1)!)
}

function studentOf(group: readonly Placed[], name: string, folder: string): Student {
  const { sender } = group[0]!
  const ownNames = [sender?.original ?? '', ...group.map(({ solution }) => solution?.label ?? '')]
  const numbers = new Set(ownNames.map(studentNumberIn).filter(Boolean))
  const number = studentNumberIn(sender?.student ?? name) || (numbers.size === 1 ? [...numbers][0]! : '')
  if (sender !== undefined) {
    const user = userInReceipt(group, sender)
    return { name: user?.name ?? (sender.student || sender.id), number, id: user?.id ?? sender.id }
  }
  // GitHub Classroom clones into `ASSIGNMENT-submissions/ASSIGNMENT-USER`.
  const [, user] = /(?:^|[\\/])([^\\/]+)-submissions(?:\.zip)?[\\/]\1-([^\\/]+)/.exec(resolve(folder))?.slice(1) ?? []
  if (user !== undefined) return { name: user, number: number || studentNumberIn(user), id: user }
  const plain = name.replace(/\.zip(?=\/|$)/gi, '')
  return {
    name: number === '' ? plain : labelIn(name === plain ? plain : withoutCopy(plain).stem) || plain,
    number,
    id: '',
  }
}

/** Blackboard's receipt begins with `Name: NAME (USER)`. A file's name does not show where a user with an underscore begins. */
function userInReceipt(group: readonly Placed[], { key }: PlatformName): Omit<Student, 'number'> | undefined {
  const receipt = group.find(({ name }) => name === '')?.file
  const [, name, id] = (receipt && 'text' in receipt && /^[^:\n]{1,20}: (.{1,200}) \((\S+)\)/.exec(receipt.text)) || []
  return name !== undefined && key.endsWith(`_${id}`) ? { name, id: id! } : undefined
}

const isRoot = (folder: string, roots: readonly string[]): boolean => roots.some((root) => isWithin(root, folder))

function isWithin(path: string, folder: string): boolean {
  const full = resolve(path)
  return [full, ...parentsOf(full)].includes(resolve(folder))
}

/** The nearest first. */
export function parentsOf(path: string): readonly string[] {
  const parent = dirname(path)
  return parent === path ? [] : [parent, ...parentsOf(parent)]
}
