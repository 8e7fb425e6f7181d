/** Builds the npm package as it is built for a release. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { VERSION } from '../../electron/engine/base/platform/version.ts';
import { npmCommand } from '../../scripts/install.mjs';
import { ROOT } from '../../scripts/places.mjs';

export const npm = (...words: string[]): string => execFileSync(...npmCommand(words), { cwd: ROOT, encoding: 'utf8' });

/** @returns the path of the tarball in `folder` */
export function packTarball(folder: string): string {
  npm('pack', '--silent', '--pack-destination', folder);
  return join(folder, `blackstart-${VERSION}.tgz`);
}
