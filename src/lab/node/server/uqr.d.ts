/** The part of uqr that samsa uses. It is declared here because the package is optional. */
declare module 'uqr' {
  /** `data[row][column]` is true for a dark module. `border` is the width of the light margin. */
  export function encode(text: string, options: { readonly border: number }): { readonly data: boolean[][] }
}
