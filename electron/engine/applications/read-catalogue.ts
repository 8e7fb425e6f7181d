/** Reads and validates application files. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { Application } from './application.ts';

/** @throws Error with a line for each invalid field. */
export function parseApplication(file: string, text: string): Application {
  const document = parseDocument(text);
  const [syntaxError] = document.errors;
  if (syntaxError !== undefined) throw new Error(`${file}: ${syntaxError.message}`);
  const result = Application.safeParse(document.toJS());
  if (result.success) return result.data;
  const lines = result.error.issues.map(({ path, message }) => `${file}: ${path.join('.') || 'top level'}: ${message}`);
  throw new Error(lines.join('\n'));
}

export function readCatalogue(folder: string): Application[] {
  const files = readdirSync(folder).filter((file) => /\.ya?ml$/u.test(file));
  return files.sort().map((file) => parseApplication(file, readFileSync(join(folder, file), 'utf8')));
}
