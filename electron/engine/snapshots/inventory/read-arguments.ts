/** Splits command-line arguments into options and operands. */

export interface Arguments {
  operands: string[];
  option(...names: string[]): string | undefined;
}

/** @param valued Space-separated list of the options that take a value. */
export function readArguments(args: readonly string[], valued: string): Arguments {
  const takesValue = new Set(valued.split(' '));
  const options = new Map<string, string>();
  const operands: string[] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, long, value] = /^(--[^=]*)(?:=(.*))?$/su.exec(word) ?? [];
    if (long !== undefined) options.set(long, value ?? (takesValue.has(long) ? (rest.shift() ?? '') : ''));
    else if (!word.startsWith('-')) operands.push(word);
    else {
      const flags = Array.from(word.slice(1), (letter) => `-${letter}`);
      const last = flags.findIndex((flag) => takesValue.has(flag));
      for (const flag of last < 0 ? flags : flags.slice(0, last)) options.set(flag, '');
      if (last >= 0) options.set(flags[last] ?? '', word.slice(last + 2) || (rest.shift() ?? ''));
    }
  }
  return { operands, option: (...names) => names.flatMap((name) => options.get(name) ?? [])[0] };
}
