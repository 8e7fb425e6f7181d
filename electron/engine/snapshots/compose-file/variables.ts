/** The variable syntax of Compose files. */
export const VARIABLE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)((?:[^{}]|\{[^{}]*\})*)\})/gu;

/** Expands variables as Compose does. The result may contain secrets. */
export function interpolate(text: string, values: Pick<ReadonlyMap<string, string>, 'get'>): string {
  return text.replace(VARIABLE, (_whole, bare?: string, braced?: string, rest: string = '') => {
    const name = bare ?? braced;
    if (name === undefined) return '$';
    const [, colon, sign, other = ''] = /^(:?)([-+])(.*)$/su.exec(rest) ?? [];
    const value = values.get(name);
    const isSet = value !== undefined && (value !== '' || colon !== ':');
    if (sign === '+') return isSet ? interpolate(other, values) : '';
    return sign === '-' && !isSet ? interpolate(other, values) : (value ?? '');
  });
}

/**
 * Returns the variables that a text needs and that are not set. A default or an alternative only counts if it applies.
 * `isRequired` means that Compose refuses to start without the variable.
 */
export function findUnsetVariables(
  text: string,
  values: ReadonlyMap<string, string>,
): { name: string; isRequired: boolean }[] {
  return [...text.matchAll(VARIABLE)].flatMap(([, bare, braced, rest = '']) => {
    const name = bare ?? braced;
    if (name === undefined) return [];
    const [, colon, sign, other = ''] = /^(:?)([-+?])(.*)$/su.exec(rest) ?? [];
    const isSet = values.has(name) && (values.get(name) !== '' || colon !== ':');
    if (sign === '+') return isSet ? findUnsetVariables(other, values) : [];
    if (isSet) return [];
    return sign === '-' ? findUnsetVariables(other, values) : [{ name, isRequired: sign === '?' }];
  });
}

export function variablesIn(text: string): { name: string; hasDefault: boolean }[] {
  return [...text.matchAll(VARIABLE)].flatMap(([, bare, braced, rest = '']) => {
    const name = bare ?? braced;
    return name === undefined ? [] : [{ name, hasDefault: /^:?-./u.test(rest) }];
  });
}
