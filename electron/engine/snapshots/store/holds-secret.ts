/** Finds out whether a system had a secret, such as the password of its backups. */
import type { OpenedSnapshot } from './source.ts';

/** What may stand around a value in a password file, a script or a config file. */
const DELIMITER = /^[\s=:"';,]?$/u;

export function holdsSecret({ files, values }: Pick<OpenedSnapshot, 'files' | 'values'>, secret: Uint8Array): boolean {
  const wanted = Buffer.from(secret).toString('latin1').trim();
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.values(environment));
  const named = Object.values(values.secrets).map(({ value }) => value);
  const contents = [...named, ...variables, ...files.map(({ content }) => content)];
  return wanted !== '' && contents.some((content) => hasValue(Buffer.from(content).toString('latin1'), wanted));
}

function hasValue(text: string, value: string): boolean {
  for (let at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1))
    if (DELIMITER.test(text.charAt(at - 1)) && DELIMITER.test(text.charAt(at + value.length))) return true;
  return false;
}
