import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { flipAll } from '../../../support/record/flip-all.ts';
import { setClock } from '../../../support/set-clock.ts';
import { PYTHON } from '../../../support/python.ts';

const READER = fileURLToPath(new URL('../../../support/record/read_flipped.py', import.meta.url));
/** A normal run flips a sample that covers every bit position in a byte. `test:long` flips every bit. */
const isLong = process.env['BLACKSTART_LONG_TESTS'] === '1';

let root: string;
let journal: Journal;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'blackstart-flips-'));
  journal = openJournal({ dataDir: join(root, 'live'), clock: setClock() });
  journal.startRunKey('r1');
  journal.append({ type: 'step.intent', run: 'r1', actor: 'engine', data: { step: 'restore' } });
  journal.checkpoint('a test');
  journal.append({
    type: 'step.result',
    run: 'r1',
    actor: 'engine',
    data: { step: 'restore', output: { ...journal.blobs.put(Buffer.from('31 tables\n')) } },
  });
  // Take two copies: one with the entries still in the WAL, and one with them in the database file.
  cpSync(join(root, 'live'), join(root, 'in-wal'), { recursive: true });
  journal.close();
  cpSync(join(root, 'live'), join(root, 'in-database'), { recursive: true });
});
afterAll(() => rmSync(root, { recursive: true }));

it.each([
  ['in-wal', 'journal.sqlite-wal', 1009],
  ['in-database', 'journal.sqlite', 331],
  ['in-database', 'checkpoints/4.note', 13],
  ['in-database', 'checkpoints/head', 5],
  ['in-database', 'keys/device.vkey', 11],
])(
  'a single flipped bit of %s/%s is detected, or no entry has changed',
  async (image, name, step) => {
    const dir = join(root, image);
    expect(await verifyAuditLog(dir)).toMatchObject({ ok: true, entries: 5 });
    const { flips, passed, otherHead } = await flipAll('record', dir, name, isLong ? 1 : step);
    console.log(
      `${image}/${name}: ${flips} flips, ${flips - passed.length} detected, ${passed.length} changed no entry`,
    );
    expect(flips).toBe(Math.ceil((statSync(join(dir, name)).size * 8) / (isLong ? 1 : step)));
    expect(flips - passed.length).toBeGreaterThan(0);
    expect(otherHead).toEqual([]);
    // Cross-check every flip that the verifier accepted with an independent reader.
    expect(
      JSON.parse(execFileSync(PYTHON, [READER, dir, name], { input: JSON.stringify(passed), encoding: 'utf8' })),
    ).toEqual([]);
  },
  3_600_000,
);
