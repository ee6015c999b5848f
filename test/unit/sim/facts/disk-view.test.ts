import { describe, expect, it } from 'vitest'
import { createSimulatedMachines } from '../../../../src/sim/devices/simulated-machines.ts'
import { DiskView } from '../../../../src/sim/facts/disk-view.ts'

const nameOf = (offset: number, extension: string) => `${String(offset).padStart(20, '0')}.${extension}`

function machine() {
  const machines = createSimulatedMachines({ seed: 1 })
  const node = machines.addNode({ id: 1, hostName: 'broker' })
  const { disk } = node.startProcess()
  disk.makeDirectory('a-0')
  const write = (name: string, ...bytes: readonly number[]) => {
    const file = disk.open(`a-0/${name}`, { create: true })
    file.append([new Uint8Array(bytes)])
    return file
  }
  const settle = () => {
    while (machines.loop.step());
  }
  return { node, disk, write, settle, view: new DiskView(node.disk) }
}

describe('a view of a disk', () => {
  it('follows creations, renames and removals between two listings', () => {
    const { disk, write, view } = machine()
    const offsets = (extension: string) => view.numbered('a-0', extension).map(({ offset }) => offset)
    for (const offset of [30, 0, 10]) write(nameOf(offset, 'log')).close()
    write('notes.log').close()
    expect(offsets('log')).toEqual([0, 10, 30])
    disk.remove(`a-0/${nameOf(0, 'log')}`)
    disk.rename(`a-0/${nameOf(30, 'log')}`, `a-0/${nameOf(30, 'log.deleted')}`)
    write(nameOf(20, 'log'), 7).close()
    expect(offsets('log')).toEqual([10, 20])
    expect(view.withExtension('a-0', 'deleted').map(({ name }) => name)).toEqual([nameOf(30, 'log.deleted')])
    expect(view.readNumbered('a-0', 20, 'log')).toEqual(new Uint8Array([7]))
    expect(view.readNumbered('a-0', 15, 'log')).toBeUndefined()
    disk.remove('a-0')
    expect([offsets('log'), view.directories()]).toEqual([[], []])
  })

  it('decodes a file again exactly when an append, a truncation or corruption has changed it', () => {
    const { node, write, view } = machine()
    const decoded: string[] = []
    const readTwice = () => {
      for (const _ of [1, 2]) view.decoded('a-0', 'file', (bytes) => decoded.push(bytes.join()))
    }
    const file = write('file', 1, 2)
    readTwice()
    file.truncate(1)
    readTwice()
    file.append([new Uint8Array([4])])
    readTwice()
    node.disk.rot('a-0/file', 0, 1)
    readTwice()
    expect(decoded).toEqual(['1,2', '1', '1,4', '3,4'])
  })

  it('counts a file as unsynced until its content, its name and its directory are durable', () => {
    const { disk, write, settle, view } = machine()
    const file = write('file', 1)
    const ignore = () => undefined
    const syncs = [
      () => file.sync(ignore),
      () => disk.syncDirectory('', ignore),
      () => disk.syncDirectory('a-0', ignore),
    ]
    for (const sync of syncs) {
      expect(view.unsyncedIn('a-0').map(({ name }) => name)).toEqual(['file'])
      sync()
      settle()
    }
    expect(view.unsyncedIn('a-0')).toEqual([])
    file.append([new Uint8Array([2])])
    expect(view.unsyncedIn('a-0')).toHaveLength(1)
    expect(view.durableFile('a-0', 'file')).toEqual({ bytes: 1, currentBytes: 1 })
  })
})
