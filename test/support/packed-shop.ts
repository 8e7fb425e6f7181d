/** A system with one folder, whose backups are dated archives, for tests of the kit. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runbookText, writeSystem } from './system-folder.ts';

/** Writes the system to `ROOT/shop`, and returns that folder. It restores `ROOT/nas/pages-*` to `ROOT/live`. */
export function writeShop(root: string): string {
  const fields = {
    targets: { rto: '1h' },
    backups: { pages: { at: `${root}/nas/pages-*.tar` } },
    places: { site: { folder: `${root}/live` } },
  };
  const steps = [{ id: 'restore', kind: 'restore', backup: 'pages', on: 'site', restores_service: true }];
  return writeSystem(join(root, 'shop'), fields, { shop: runbookText('shop', steps) });
}

/** Returns the path of the backup. Its file `page.txt` has the content. */
export function backUpShop(root: string, day: number, content: string | Buffer = `day ${day}`): string {
  const backup = join(root, `nas/pages-2026-03-${String(day).padStart(2, '0')}.tar`);
  for (const name of ['nas', 'site']) mkdirSync(join(root, name), { recursive: true });
  writeFileSync(join(root, 'site/page.txt'), content);
  execFileSync('sh', ['-ec', 'tar -cf "$0" -C site page.txt; touch -d "1 hour ago" "$0"', backup], { cwd: root });
  return backup;
}
