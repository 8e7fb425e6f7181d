/**
 * Returns a deep copy of plain data with `change` applied to every string.
 * @param change Also gets the name of the field that has the string, or the list that has it.
 */
export function mapStrings<T>(value: T, change: (text: string, field: string) => string): T {
  const copy = structuredClone(value);
  const visit = (node: unknown, outer: string): void => {
    if (typeof node !== 'object' || node === null) return;
    for (const [name, inner] of Object.entries(node)) {
      const field = Array.isArray(node) ? outer : name;
      if (typeof inner === 'string') Reflect.set(node, name, change(inner, field));
      else visit(inner, field);
    }
  };
  visit(copy, '');
  return copy;
}
