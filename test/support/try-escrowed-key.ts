/** Enrolls a passphrase in a new data folder and tests it against a backup location. */
import { z } from 'zod';
import { SampleTest } from '../../electron/contract/key-register.ts';
import { commandFolder } from './command-folder.ts';

/** @param place the arguments after `--backups` */
export async function tryEscrowedKey(
  passphrase: string,
  place: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<SampleTest[]> {
  const here = commandFolder(env);
  try {
    const key = ['--key', 'k', '--secret-file', here.write('k', passphrase)];
    await here.run('keys', 'enroll', ...key, '--scheme', 'passphrase');
    await here.run('keys', 'backup-set', '--key', 'k', '--backups', ...place);
    const done = await here.run('keys', 'verify', ...key, '--backups', '--json');
    return z.object({ proofs: z.array(SampleTest) }).parse(done.json()).proofs;
  } finally {
    here.remove();
  }
}
