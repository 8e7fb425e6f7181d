/** Loads the scripts that the engine sends to a shell. They are `.sh` files, so that ShellCheck can read them. */
import { readFileSync } from 'node:fs';

/**
 * Returns a script without its comment lines, which include the shebang. The bundler replaces each call with its result,
 * so the argument must be written in place, as a URL made of a relative path and `import.meta.url`.
 */
export function scriptFile(file: URL): string {
  const lines = readFileSync(file, 'utf8').split(/\r?\n/u);
  const code = lines.filter((line) => !line.trimStart().startsWith('#'));
  return code.join('\n').trim();
}
