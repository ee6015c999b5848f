/** What invariants see of a part of the model: its fields and queries, but none of the `apply…` methods that change it. */
export type View<Part> = { readonly [Key in keyof Part as Key extends `apply${string}` ? never : Key]: Part[Key] }
