/**
 * Provides files as they would be in a real incident: imported from a kit that was signed elsewhere, which strips their
 * execute permission.
 */
import { cpSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { kitRoot } from '../../electron/engine/base/files/kit-folder.ts';
import { blackstart } from '../integration/command-line.ts';
import { asLabAccount, giveToLab } from './lab-account.ts';
import type { RehearsalPlace } from './rehearsal.ts';

/**
 * Signs `folder` as a kit, imports it into the rehearsal's data folder, and replaces `folder` with a symlink to the
 * imported copy. Call it only once per rehearsal.
 */
export async function replaceWithImportedKit(place: RehearsalPlace, folder: string): Promise<void> {
  const stick = join(place.folder, 'stick');
  const otherLaptop = join(place.folder, 'signing-laptop');
  cpSync(folder, join(stick, basename(folder)), { recursive: true });
  giveToLab(stick);
  const env = { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: join(place.folder, 'home'), TMPDIR: tmpdir() };
  const key = join(otherLaptop, 'keys', 'device.vkey');
  for (const words of [
    ['sign', stick, '--data-dir', otherLaptop],
    ['import', stick, '--trust', key, '--by', 'Operator of the lab', '--data-dir', place.dataDir],
  ]) {
    const { status, stderr } = await blackstart(['kit', ...words], { env, cwd: place.folder, as: asLabAccount });
    if (status !== 0) throw new Error(`kit ${words.join(' ')} failed: ${stderr}`);
  }
  rmSync(folder, { recursive: true });
  symlinkSync(join(kitRoot(place.dataDir), basename(folder)), folder);
}
