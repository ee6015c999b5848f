/**
 * Sorts what has no meaningful order in a Protobuf file. Messages keep their order, because serializers refer to them by
 * index. So does the first value of an enum, because it is the default.
 */

import { rewritten } from './rewrite.ts'
import type { Enum, OptionList, ProtoFile, TypeDeclaration } from './schema.ts'

export function normalised(file: ProtoFile): ProtoFile {
  const dependency = [...new Set(file.dependency)].sort()
  const moved = (indexes: readonly number[]) => indexes.map((index) => dependency.indexOf(file.dependency[index] ?? ''))
  const sorted = rewritten<OptionList, OptionList>(file, {
    options: (options) => options,
    message: (message) => ({
      ...withSortedReservations(message),
      field: byNumber(message.field),
      enumType: message.enumType.map(sortedEnum),
      extension: byNumber(message.extension),
      extensionRange: [...message.extensionRange].sort((a, b) => a.start - b.start),
    }),
  })
  return {
    ...sorted,
    dependency,
    publicDependency: moved(file.publicDependency),
    weakDependency: moved(file.weakDependency),
    optionDependency: [...file.optionDependency].sort(),
    enumType: sorted.enumType.map(sortedEnum),
    extension: byNumber(sorted.extension),
  }
}

function sortedEnum(type: Enum): Enum {
  return { ...withSortedReservations(type), value: [...type.value.slice(0, 1), ...byNumber(type.value.slice(1))] }
}

function withSortedReservations<Type extends TypeDeclaration>(type: Type): Type {
  return {
    ...type,
    reservedRange: [...type.reservedRange].sort((a, b) => a.start - b.start),
    reservedName: [...type.reservedName].sort(),
  }
}

function byNumber<Item extends { readonly number: number }>(items: readonly Item[]): readonly Item[] {
  return [...items].sort((a, b) => a.number - b.number)
}
