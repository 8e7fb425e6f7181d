/** Checks that a run can use a private SSH key without anybody's help. */
import { EngineError } from '../../../contract/errors.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { runOpenSsh } from './openssh.ts';

/**
 * Returns the public key as `TYPE KEY`.
 * @throws EngineError `refused`
 */
export async function readKeyFile(folder: DataFolder, file: string): Promise<string> {
  const refuse = (cause: string, hint: string) =>
    new EngineError('refused', `The key file ${file} ${cause}.`, { hint });
  if (/[%\p{Cc}]|\$\{/u.test(file)) throw refuse('has a path that OpenSSH would expand', 'Rename or move it.');
  const { stdout, stderr, problem } = await runOpenSsh(folder, ['ssh-keygen', '-y', '-P', '', '-f', file]);
  if (problem === null) return stdout.split(' ', 2).join(' ');
  if (/No such file/u.test(stderr)) throw refuse('does not exist', 'Check the path.');
  if (file.endsWith('.pub')) throw refuse('is a public key', 'Select the private key, whose name has no .pub.');
  if (/bad permissions/u.test(stderr))
    throw refuse(
      'is accessible to other users, so OpenSSH ignores it',
      `Run "chmod 600 ${shellWord(file)}", then try again.`,
    );
  if (/incorrect passphrase/u.test(stderr))
    throw refuse('has a passphrase', `Run "ssh-add ${shellWord(file)}", then try again without a key file.`);
  throw refuse(`cannot be read (${problem})`, 'Select a private key in OpenSSH or PEM format.');
}
