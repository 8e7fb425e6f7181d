/** The fields of the tree that hold codes. Masking a short secret inside one would change the verdict. */
const CODES = new Set(['state', 'outcome', 'fault', 'reason', 'level', 'wanted']);

/** Returns a copy of plain data in which `change` is applied to every text. */
export function mapTexts<T>(value: T, change: (text: string) => string): T {
  const copy = structuredClone(value);
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    for (const [name, inner] of Object.entries(node))
      if (typeof inner !== 'string') visit(inner);
      else if (!CODES.has(name)) Reflect.set(node, name, change(inner));
  };
  visit(copy);
  return copy;
}
