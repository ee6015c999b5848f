/** Imported from below. */
export const run = 1
