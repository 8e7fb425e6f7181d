/** Writes the shell input that unpacks a stored script and starts it. It has secrets, so it is only sent on stdin. */
import { shellCommand } from '../../contract/quoting.ts';
import type { ScriptReference } from '../../contract/team-scripts.ts';
import { type MaskedSecret, secretsToMask } from '../base/secrets/mask-forms.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { FILE_NAME, interpreterOf, type StoredScript } from './stored-script.ts';
import { isDistinctive, listSecretValues } from '../base/secrets/find-secrets.ts';

const RUN_SCRIPT = scriptFile(new URL('./run-script.sh', import.meta.url));

/** A file can be code, whose lines an error quotes. So only its secrets are masked, or all of it if it is one word. */
function listSecretsOfFile(base64: string): string[] {
  const text = Buffer.from(base64, 'base64').toString().trim();
  return (/\s/u.test(text) ? listSecretValues(text) : [text]).filter(isDistinctive);
}

export function secretsOfScript({ variables, files }: StoredScript): MaskedSecret[] {
  const ofFiles = Object.values(files).flatMap(listSecretsOfFile);
  return [...secretsToMask('variable', Object.values(variables)), ...secretsToMask('file', ofFiles)];
}

const nameOfScript = ({ script }: ScriptReference): string => (FILE_NAME.test(script) ? script : 'script');

/** Returns the script and its files in Base64, by their names in the working folder. */
export function filesOfScript(reference: ScriptReference, { text, files }: StoredScript): Record<string, string> {
  return { ...files, [nameOfScript(reference)]: Buffer.from(text).toString('base64') };
}

/** @param preparation Calls of the functions in `run-script.sh`, which must enter the working folder. */
export function writeScriptInput(
  reference: ScriptReference,
  script: StoredScript,
  preparation: readonly string[][],
): Buffer {
  const { programs = [] } = reference;
  const { text, variables } = script;
  const interpreter = interpreterOf(text);
  const calls = [
    ['require', ...interpreter.slice(0, 1), ...programs],
    ...preparation,
    ...Object.entries(filesOfScript(reference, script)).map(([file, content]) => ['write', file, content]),
    ...Object.entries(variables).map(([variable, value]) => ['export', `${variable}=${value}`]),
    ['start', ...interpreter, `./${nameOfScript(reference)}`],
  ];
  return Buffer.from([RUN_SCRIPT, ...calls.map((call) => shellCommand(call)), ''].join('\n'));
}
