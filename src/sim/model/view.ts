/** What invariants see of a part of the model: its fields and queries, but none of the `apply…` methods that change it. */
export type View<Part> = { readonly [Key in keyof Part as Key extends `apply${string}` ? never : Key]: Part[Key] }

/** The union of the facts in a table, whose keys are their types. */
export type ByType<Table> = { [Type in keyof Table]: Readonly<{ type: Type } & Table[Type]> }[keyof Table]
