/** Adds a production row that is in no backup. A restore must save a copy before it overwrites that row. */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { PG_BIN } from '../postgres-server.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { sql, type Veza } from './veza.ts';

const VALUE = 'written after every backup';

export function writeLateRow(veza: Veza): void {
  sql(veza, `INSERT INTO settings VALUES ('late', '${VALUE}')`);
}

/** Searches the backup volume and the run's folder for the saved copy. */
export function faultsOfKeptCopy({ folder }: RehearsalPlace): string[] {
  const isKept = globSync(join(folder, '**', 'before-restore*.dump')).some((file) =>
    execFileSync(`${PG_BIN}/pg_restore`, ['--file=-', '--table=settings', file]).includes(VALUE),
  );
  return isKept ? [] : ['the row that was written after the backup is in no copy'];
}
