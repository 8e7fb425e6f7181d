/** Fields that contain codes. Redacting a short secret inside one of them would change the verdict. */
const CODES = new Set(['state', 'outcome', 'fault', 'reason', 'level', 'wanted']);

/** Returns a deep copy of plain data with `change` applied to every string. */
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
