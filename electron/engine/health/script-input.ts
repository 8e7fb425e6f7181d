/** Writes the shell input that unpacks a stored script and starts it. It has secrets, so it is only sent on stdin. */
import { shellCommand } from '../../contract/quoting.ts';
import type { ScriptReference } from '../../contract/team-scripts.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { FILE_NAME, interpreterOf, type StoredScript } from './stored-script.ts';

const RUN_SCRIPT = scriptFile(new URL('./run-script.sh', import.meta.url));

/** Masking a shorter value would garble ordinary words. */
export const SHORTEST_SECRET = 6;

/** @param preparation Calls of the functions in `run-script.sh`, which must enter the working folder. */
export function writeScriptInput(
  { script, programs = [] }: ScriptReference,
  { text, files, variables }: StoredScript,
  preparation: readonly string[][],
): Buffer {
  const name = FILE_NAME.test(script) ? script : 'script';
  const interpreter = interpreterOf(text);
  const all = { ...files, [name]: Buffer.from(text).toString('base64') };
  const calls = [
    ['require', ...interpreter.slice(0, 1), ...programs],
    ...preparation,
    ...Object.entries(all).map(([file, content]) => ['write', file, content]),
    ...Object.entries(variables).map(([variable, value]) => ['export', `${variable}=${value}`]),
    ['start', ...interpreter, `./${name}`],
  ];
  return Buffer.from([RUN_SCRIPT, ...calls.map((call) => shellCommand(call)), ''].join('\n'));
}
