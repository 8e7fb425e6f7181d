/** A template for shell code. Backslashes are kept, except that `\${` stands for a shell expansion. */
export function sh({ raw }: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return String.raw({ raw: raw.map((part) => part.replaceAll('\\${', '${')) }, ...values).trim();
}
