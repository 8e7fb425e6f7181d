/** Provides the public SSH key that a new server must accept. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { loginVariables } from '../../base/tool/ssh/client-config.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';

/** OpenSSH offers `id_TYPE` without any configuration. */
const KEY_TYPES = ['ed25519', 'ecdsa', 'rsa'];
const TIMEOUT_MS = 20_000;

export interface LoginKey {
  public_key: string;
  /** The private key's file, if it was created by this call. */
  created: string | null;
}

/** A run cannot ask for a key's passphrase, so a protected key only counts if the SSH agent holds it. */
export async function provideLoginKey({ journal, dataDir, options }: DataFolder): Promise<LoginKey> {
  const env = { ...toolEnvironment(options.env, []), ...loginVariables(options.env) };
  const run = (argv: readonly string[]) =>
    runQuietly(argv, { cwd: dataDir, env, timeoutMs: TIMEOUT_MS, marker: `login-key/${crypto.randomUUID()}` });
  const printKey = (file: string): string[] => ['ssh-keygen', '-y', '-P', '', '-f', file];
  const folder = join(options.env['HOME'] ?? homedir(), '.ssh');
  const keys = KEY_TYPES.map((type) => ({ type, file: join(folder, `id_${type}`) }));
  const present = keys.filter(({ file }) => existsSync(file) || existsSync(`${file}.pub`));
  for (const argv of [...present.map(({ file }) => printKey(file)), ['ssh-add', '-L']]) {
    const { stdout, problem } = await run(argv);
    if (problem === null) return { public_key: stdout.split('\n')[0] ?? '', created: null };
  }
  const free = keys.find((key) => !present.includes(key));
  if (free === undefined)
    throw new EngineError('refused', `No SSH key in ${folder} can be used without a passphrase.`, {
      hint: 'Add one to the SSH agent with ssh-add.',
    });
  journal.append({ type: 'ssh-key.creating', run: null, actor: 'engine', data: { file: free.file } });
  withDiskErrors('creating the SSH key', () => createPrivateFolder(folder));
  const made = await run(['ssh-keygen', '-q', '-t', free.type, '-N', '', '-C', 'blackstart', '-f', free.file]);
  const { stdout, problem } = made.problem === null ? await run(printKey(free.file)) : made;
  if (problem === null) return { public_key: stdout, created: free.file };
  throw new EngineError('refused', `Cannot create the SSH key ${free.file} (${problem}).`, {
    hint: 'Make sure that OpenSSH is installed and that the folder is writable.',
  });
}
