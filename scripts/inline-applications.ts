/** Puts the validated application files into the bundle, so that nothing is read or parsed at run time. */
import { dirname, join } from 'node:path';
import type { Plugin } from 'vite';
import { readCatalogue } from '../electron/engine/applications/read-catalogue.ts';

/** JSON cannot hold the regular expressions. */
function toLiteral(value: unknown): string {
  if (value instanceof RegExp) return String(value);
  if (Array.isArray(value)) return `[${value.map(toLiteral).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `${JSON.stringify(name)}:${toLiteral(field)}`);
  return `{${fields.join(',')}}`;
}

export function inlineApplications(): Plugin {
  return {
    name: 'blackstart-applications',
    load(id) {
      if (!/[\\/]engine[\\/]applications[\\/]catalogue\.ts$/.test(id)) return null;
      const applications = readCatalogue(join(dirname(id), 'catalogue'));
      return `export const APPLICATIONS = ${toLiteral(applications)};`;
    },
  };
}
