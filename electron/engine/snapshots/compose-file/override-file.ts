import { isFile } from '../../base/files/file-access.ts';

/** Returns a Compose file, followed by the override file that Compose reads with it by default. */
export function withOverride(file: string): string[] {
  const overrides = ['yml', 'yaml'].map((extension) => file.replace(/(?<=compose)\.ya?ml$/u, `.override.${extension}`));
  return [file, ...overrides.filter(isFile)];
}
