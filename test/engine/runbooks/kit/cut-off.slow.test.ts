// @needs strace
/**
 * Simulates power loss by sending SIGKILL at each system call of an import in turn. Either the old or the new kit must
 * remain intact.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { readKitState } from '../../../../electron/engine/runbooks/kit/kit-state.ts';
import { judgeKitRunbooks } from '../../../../electron/engine/runbooks/kit/judge-kit.ts';
import { recoverImport } from '../../../../electron/engine/runbooks/kit/recover-import.ts';
import { parseVerifier } from '../../../../electron/engine/base/signed-note/note.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { countStrayKitEntries, diskFolder, kitFiles, makeStick, type KitStick } from '../../../support/kit-stick.ts';
import { testProgram } from '../../../support/test-programs.ts';

const CHILD = testProgram('import-child');
let root: string;
let old: KitStick;
let newer: KitStick;
beforeAll(async () => {
  root = diskFolder('blackstart-cut-off-');
  old = makeStick(join(root, 'old'));
  await old.sign(7);
  newer = makeStick(join(root, 'newer'), old.signer);
  newer.put('toolbox/bell', '#!/bin/sh\necho dong\n');
  await newer.sign(8);
});
afterAll(() => {
  rmSync(root, { recursive: true, force: true });
});

/** @param kill in strace syntax, such as `fsync:when=3`, or null to let the import finish */
function bring(dataDir: string, stick: KitStick, kill: string | null): NodeJS.Signals | null {
  const child = [process.execPath, CHILD, dataDir, stick.folder, stick.signer.vkey];
  if (kill === null) return spawnSync(child[0] ?? '', child.slice(1)).signal;
  const [call = '', when = ''] = kill.split(':');
  return spawnSync(
    'strace',
    ['-f', '-o', '/dev/null', '-e', `trace=${call}`, '-e', `inject=${call}:signal=KILL:${when}`, ...child],
    { timeout: 60_000, killSignal: 'SIGTERM' },
  ).signal;
}

const filesOf = (stick: KitStick): [string, string][] =>
  [
    'MANIFEST',
    'toolbox/bell',
    'wiki/backups/wiki.dump',
    'runbooks/wiki/wiki.runbook.md',
    'contacts/wiki/contacts.yaml',
  ].map((path) => [path, readFileSync(join(stick.folder, path), 'utf8')]);

describe('an interrupted import', () => {
  it('leaves the old or the new kit intact, before and after the next start', async () => {
    const ends: string[] = [];
    const points = [
      ...[2, 4, 7, 10, 13, 16, 19, 21, 22, 23, 24, 25].map((n) => `fsync:when=${n}`),
      'rename:when=1',
      'rename:when=2',
      'rename:when=3',
      'symlink:when=1',
      'rmdir:when=2',
      'unlink:when=2',
    ];
    const withOldKit = join(root, 'data');
    expect(bring(withOldKit, old, null)).toBeNull();
    for (const [index, point] of points.entries()) {
      const dataDir = join(root, `data-${index}`);
      execFileSync('cp', ['-a', withOldKit, dataDir]);
      const signal = bring(dataDir, newer, point);
      const found = kitFiles(dataDir);
      const which = found['toolbox/bell']?.includes('dong') === true ? newer : old;
      expect(found, point).toEqual(Object.fromEntries(filesOf(which).sort()));
      const journal = openJournal({ dataDir, clock: systemClock() });
      const verifiers = [parseVerifier(old.signer.vkey)];
      // A reader that runs before the next startup must still see validly signed runbooks.
      expect(judgeKitRunbooks(dataDir, readKitState(journal), verifiers)?.judged.signature, point).toMatchObject({
        state: 'signed',
        version: which === newer ? 8 : 7,
      });
      recoverImport(journal, dataDir);
      expect(kitFiles(dataDir), point).toEqual(found);
      expect(countStrayKitEntries(dataDir), point).toBe(0);
      expect(readKitState(journal), point).toMatchObject({ inPlace: { number: which === newer ? 8 : 7 }, open: null });
      journal.close();
      expect((await verifyAuditLog(dataDir)).problems, point).toEqual([]);
      ends.push(`${point} ${signal ?? 'ended'} ${which === newer ? 'new' : 'old'}`);
    }
    console.log(ends.join('\n'));
    expect(ends.filter((end) => end.includes('SIGKILL old')).length).toBeGreaterThan(4);
    expect(ends.filter((end) => end.includes('SIGKILL new')).length).toBeGreaterThan(0);
  }, 300_000);
});
