/** Copies AKKO's repository into the kit, with the scripts that the playbook refers to and their checksums. */
import { createHash } from 'node:crypto';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceWithImportedKit } from '../imported-kit.ts';
import type { Akko } from './akko.ts';

export async function putRepositoryInKit({ place, kit }: Akko): Promise<void> {
  const folder = join(kit, 'repository');
  cpSync(join(import.meta.dirname, 'repository'), folder, { recursive: true });
  const sums = globSync('**/*.sh', { cwd: folder })
    .sort()
    .map(
      (path) =>
        `${createHash('sha256')
          .update(readFileSync(join(folder, path)))
          .digest('hex')}  ${path}\n`,
    );
  writeFileSync(join(folder, 'SHA256SUMS'), sums.join(''));
  await replaceWithImportedKit(place, folder);
}
