import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  linkSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { KIT_EVENTS, readKitState } from '../../../../electron/engine/runbooks/kit/kit-state.ts';
import { importKit, type KitImportRequest } from '../../../../electron/engine/runbooks/kit/import-kit.ts';
import { kitRoot, kitsFolder } from '../../../../electron/engine/base/files/kit-folder.ts';
import { parseVerifier, signNote } from '../../../../electron/engine/base/signed-note/note.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { countStrayKitEntries, diskFolder, kitFiles, makeStick, type KitStick } from '../../../support/kit-stick.ts';
import { mayMount, mountSmallDisk } from '../../../support/small-disk.ts';
import type { ErrorReason } from '../../../../electron/contract/errors.ts';
import { generateSigner } from '../../../support/generate-signer.ts';

const clock = systemClock();
let root: string;
let dataDir: string;
let journal: Journal;
let stick: KitStick;
beforeEach(async () => {
  root = diskFolder('blackstart-kit-');
  dataDir = join(root, 'data');
  journal = openJournal({ dataDir, clock });
  stick = makeStick(join(root, 'stick'));
  await stick.sign(7);
});
afterEach(() => {
  journal.close();
  rmSync(root, { recursive: true, force: true });
});

function bring(more: Partial<KitImportRequest> = {}): Promise<void> {
  return importKit(
    { journal, dataDir, clock },
    { folder: stick.folder, by: 'Kim Lee', verifiers: [parseVerifier(stick.signer.vkey)], ...more },
  );
}

const told = (): string[] => [...journal.events({ types: KIT_EVENTS })].map(({ type }) => type);

describe('a kit from a USB drive', () => {
  it('is installed as signed, with its contents, executable bits and backup timestamps', async () => {
    const made = new Date('2026-11-01T02:00:00Z');
    utimesSync(join(stick.folder, 'wiki/backups/wiki.dump'), made, made);
    await stick.sign(8);
    // A USB drive with a different file system preserves neither timestamps nor permissions.
    utimesSync(join(stick.folder, 'wiki/backups/wiki.dump'), new Date(), new Date());
    await bring();
    const files = kitFiles(dataDir);
    expect(Object.keys(files)).toEqual([
      'MANIFEST',
      'contacts/wiki/contacts.yaml',
      'runbooks/wiki/wiki.runbook.md',
      'toolbox/bell',
      'wiki/backups/wiki.dump',
    ]);
    for (const [path, content] of Object.entries(files))
      expect(content).toBe(readFileSync(join(stick.folder, path), 'utf8'));
    expect(statSync(join(kitRoot(dataDir), 'wiki/backups/wiki.dump')).mtime).toEqual(made);
    expect([
      statSync(join(kitRoot(dataDir), 'toolbox/bell')).mode & 0o111,
      statSync(join(kitRoot(dataDir), 'wiki/backups/wiki.dump')).mode & 0o111,
    ]).toEqual([0o111, 0]);
    expect(countStrayKitEntries(dataDir)).toBe(0);
  });

  it('is logged before and after with person, number, root, signer and file list, and the log verifies', async () => {
    await bring();
    expect(told()).toEqual(['kit.importing', 'kit.imported']);
    expect(readKitState(journal).inPlace).toMatchObject({
      number: 7,
      by: 'Kim Lee',
      from: stick.folder,
      older_because: null,
      signers: [{ name: 'kit-maker', vkey: stick.signer.vkey }],
    });
    expect(Buffer.from(journal.blobs.read(readKitState(journal).inPlace?.manifest.sha256 ?? '')).toString()).toBe(
      readFileSync(join(stick.folder, 'MANIFEST'), 'utf8'),
    );
    expect((await verifyAuditLog(dataDir)).problems).toEqual([]);
  });

  it('replaces and removes the previous kit', async () => {
    await bring();
    stick.put('toolbox/bell', '#!/bin/sh\necho dong\n');
    stick.take('contacts');
    await stick.sign(8);
    await bring();
    expect(kitFiles(dataDir)['toolbox/bell']).toContain('dong');
    expect(kitFiles(dataDir)['contacts/wiki/contacts.yaml']).toBeUndefined();
    expect(countStrayKitEntries(dataDir)).toBe(0);
    expect(readKitState(journal)).toMatchObject({ inPlace: { number: 8 }, former: { number: 7 }, open: null });
  });

  it('can be reimported over a corrupt one', async () => {
    await bring();
    writeFileSync(join(kitRoot(dataDir), 'toolbox/bell'), 'spoiled');
    await bring();
    expect(kitFiles(dataDir)['toolbox/bell']).toContain('ding');
    expect(countStrayKitEntries(dataDir)).toBe(0);
  });

  it('reports progress in bytes, and the time remaining once the rate is known', async () => {
    let now = 0;
    const seen: { done: number; eta_s: number | null }[] = [];
    stick.put('wiki/backups/wiki.dump', Buffer.alloc(5_000_000, 'dump'));
    await stick.sign(8);
    await importKit(
      { journal, dataDir, clock: { ...clock, uptime: () => (now += 600) } },
      {
        folder: stick.folder,
        by: 'Kim Lee',
        verifiers: [parseVerifier(stick.signer.vkey)],
        onProgress: (progress) => seen.push(progress),
      },
    );
    expect(seen.length).toBeGreaterThan(5);
    expect(seen.map(({ done }) => done)).toEqual(seen.map(({ done }) => done).sort((a, b) => a - b));
    expect(seen.some(({ eta_s }) => eta_s !== null && eta_s > 0)).toBe(true);
    expect(seen.at(-1)).toMatchObject({
      done: Object.entries(kitFiles(dataDir)).reduce(
        (sum, [path, text]) => sum + (path === 'MANIFEST' ? 0 : Buffer.byteLength(text)),
        0,
      ),
      eta_s: 0,
    });
  });
});

describe('an older kit', () => {
  beforeEach(async () => {
    await bring();
    stick.put('toolbox/bell', '#!/bin/sh\necho old\n');
    stick.take('MANIFEST');
  });

  it('is refused as a possible rollback, and the newer one is kept', async () => {
    await stick.sign(6);
    await expect(bring()).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringMatching(/^Kit 6 is older than the installed kit: kit 7 was imported on /u),
      hint: expect.stringContaining('--allow-older'),
    });
    expect(kitFiles(dataDir)['toolbox/bell']).toContain('ding');
  });

  it('is accepted with a reason, which is logged', async () => {
    await stick.sign(6);
    await bring({ older: 'kit 7 has a broken bell' });
    expect(kitFiles(dataDir)['toolbox/bell']).toContain('old');
    expect(readKitState(journal).inPlace).toMatchObject({ number: 6, older_because: 'kit 7 has a broken bell' });
  });

  it('is refused if it has the same number but different contents', async () => {
    await stick.sign(7);
    await expect(bring()).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('the same number (7) as the installed kit, but different contents'),
    });
  });
});

describe('an untrusted USB drive', () => {
  beforeEach(() => bring());

  const line = (path: string, kind = 'file'): string => `${'0'.repeat(64)} 1 0 ${kind} ${path}`;
  const cases: [what: string, spoil: () => void | Promise<void>, message: string | { reason: ErrorReason }][] = [
    [
      'a link in place of a file',
      () => {
        stick.take('toolbox/bell');
        symlinkSync('/bin/sh', join(stick.folder, 'toolbox/bell'));
      },
      'toolbox/bell is a symbolic link',
    ],
    [
      'a link in place of a folder',
      () => {
        renameSync(join(stick.folder, 'toolbox'), join(root, 'elsewhere'));
        symlinkSync(join(root, 'elsewhere'), join(stick.folder, 'toolbox'));
      },
      'toolbox is a symbolic link',
    ],
    [
      'a pipe',
      () => {
        stick.take('toolbox/bell');
        execFileSync('mkfifo', [join(stick.folder, 'toolbox/bell')]);
      },
      'toolbox/bell is not a regular file',
    ],
    [
      'a hard link',
      () => {
        linkSync(join(stick.folder, 'toolbox/bell'), join(root, 'other-name'));
      },
      'hard links',
    ],
    [
      'a file that is not listed',
      () => {
        stick.put('toolbox/extra', 'x');
      },
      'toolbox/extra is not in the kit',
    ],
    [
      'a file that is missing',
      () => {
        stick.take('wiki/backups/wiki.dump');
      },
      'wiki/backups/wiki.dump is missing',
    ],
    [
      'a copy that was cut short',
      () => {
        stick.put('wiki/backups/wiki.dump', 'dum');
      },
      'bytes, but found 3.',
    ],
    [
      'other bytes of the same length',
      () => {
        stick.put('toolbox/bell', '#!/bin/sh\necho dang\n');
      },
      'toolbox/bell was modified after it was signed',
    ],
    [
      'an unknown signer',
      () => {
        const other = makeStick(join(root, 'other'), generateSigner('stranger'));
        other.signLines(9, []);
        stick.put('MANIFEST', readFileSync(join(other.folder, 'MANIFEST')));
      },
      'No signature is from a known key. The signer is given as stranger',
    ],
    [
      'another key under the same name',
      () => {
        makeStick(stick.folder, generateSigner('kit-maker')).signLines(9, []);
      },
      { reason: 'unknown-signer' },
    ],
    [
      'a list that was changed after it was signed',
      () => {
        stick.put('MANIFEST', readFileSync(join(stick.folder, 'MANIFEST'), 'utf8').replace('number 7', 'number 9'));
      },
      'is invalid: the text was modified',
    ],
    [
      'text after the signatures',
      () => {
        stick.put('MANIFEST', `${readFileSync(join(stick.folder, 'MANIFEST'), 'utf8')}number 9\n`);
      },
      'corrupt',
    ],
    [
      'a path that leads out',
      () => {
        stick.signLines(9, [line('../../outside')]);
      },
      'points outside its folder',
    ],
    [
      'an absolute path',
      () => {
        stick.signLines(9, [line('/etc/passwd')]);
      },
      'is absolute',
    ],
    [
      'a path of Windows',
      () => {
        stick.signLines(9, [line('C:/Windows/x')]);
      },
      'is absolute',
    ],
    [
      'names that differ in case alone',
      () => {
        stick.signLines(9, [line('toolbox/Bell', 'tool'), line('toolbox/bell', 'tool')]);
      },
      'differ only in case',
    ],
    [
      'a line twice',
      () => {
        stick.signLines(9, [line('a'), line('a')]);
      },
      'twice',
    ],
    [
      'lines out of order',
      () => {
        stick.signLines(9, [line('b'), line('a')]);
      },
      'not sorted',
    ],
    [
      'a kind that nobody knows',
      () => {
        stick.signLines(9, [line('a', 'magic')]);
      },
      'is invalid. Expected "sha256 size modified kind path"',
    ],
    [
      'signed runbooks, which are no kit',
      () => {
        stick.put('MANIFEST', signNote('blackstart/runbooks/v1\nversion 9\n', [stick.signer]));
      },
      { reason: 'not-a-kit' },
    ],
  ];
  it.each(cases)('is refused with %s, and the installed kit stays intact', async (_what, spoil, said) => {
    const before = kitFiles(dataDir);
    await spoil();
    const expected = typeof said === 'string' ? { message: expect.stringContaining(said) } : said;
    await expect(bring()).rejects.toMatchObject({ code: 'refused', ...expected });
    expect(kitFiles(dataDir)).toEqual(before);
    expect(countStrayKitEntries(dataDir)).toBe(0);
    expect(readKitState(journal)).toMatchObject({ inPlace: { number: 7 }, open: null });
  });
});

describe('a USB drive that changes while it is read', () => {
  beforeEach(async () => {
    await bring();
    stick.put('a-long-one', Buffer.alloc(3_000_000, 'long'));
    await stick.sign(8);
  });

  /** Runs the callback once, after the first bytes are copied. */
  const afterFirstBytes = (deed: () => void): Pick<KitImportRequest, 'onProgress'> => {
    let done = false;
    return {
      onProgress: () => {
        if (!done) deed();
        done = true;
      },
    };
  };

  it.each<[what: string, deed: () => void, message: string]>([
    [
      'the file under the hand grows',
      () => {
        appendFileSync(join(stick.folder, 'a-long-one'), 'more');
      },
      'a-long-one changed while it was being read',
    ],
    [
      'a file that is still to come gets other bytes',
      () => {
        stick.put('toolbox/bell', '#!/bin/sh\necho dang\n');
      },
      'toolbox/bell was modified after it was signed',
    ],
    [
      'a file that is still to come becomes a link',
      () => {
        stick.take('toolbox/bell');
        symlinkSync('/bin/sh', join(stick.folder, 'toolbox/bell'));
      },
      'toolbox/bell is a symbolic link',
    ],
    [
      'a file that is still to come goes away',
      () => {
        stick.take('toolbox/bell');
      },
      'toolbox/bell is missing',
    ],
    [
      'a file comes up that nobody signed',
      () => {
        stick.put('toolbox/extra', 'x');
      },
      'toolbox/extra is not in the kit',
    ],
  ])('is refused: %s', async (_what, deed, message) => {
    await expect(bring(afterFirstBytes(deed))).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining(message),
    });
    expect(kitFiles(dataDir)['a-long-one']).toBeUndefined();
    expect(countStrayKitEntries(dataDir)).toBe(0);
    expect(told().at(-1)).toBe('kit.import-failed');
    expect(readKitState(journal)).toMatchObject({ inPlace: { number: 7 }, open: null });
  });

  it('can be cancelled without changing anything', async () => {
    const stop = new AbortController();
    await expect(
      bring({
        signal: stop.signal,
        ...afterFirstBytes(() => {
          stop.abort();
        }),
      }),
    ).rejects.toMatchObject({ code: 'bad', message: expect.stringContaining('Cancelled') });
    expect(kitFiles(dataDir)['a-long-one']).toBeUndefined();
    expect(countStrayKitEntries(dataDir)).toBe(0);
  });
});

describe('an import', () => {
  it('requires a folder with a kit, and a name for the audit log', async () => {
    await expect(bring({ folder: join(root, 'nowhere') })).rejects.toMatchObject({
      code: 'not-found',
      message: expect.stringContaining('is not a folder'),
    });
    stick.take('MANIFEST');
    await expect(bring()).rejects.toMatchObject({
      code: 'not-found',
      reason: 'not-signed',
    });
    await expect(bring({ by: '  ' })).rejects.toMatchObject({ code: 'usage' });
    expect(told()).toEqual([]);
    expect(readdirSync(dataDir)).not.toContain('kit');
    expect(() => statSync(kitsFolder(dataDir))).toThrow('ENOENT');
  });
});

describe.skipIf(!mayMount)('on a disk that is too small', () => {
  it('is refused up front with the required space, and nothing is written', async () => {
    const disk = mountSmallDisk('34m');
    const own = openJournal({ dataDir: join(disk.path, 'data'), clock });
    try {
      stick.put('a-long-one', Buffer.alloc(9_000_000, 'long'));
      await stick.sign(8);
      await expect(
        importKit(
          { journal: own, dataDir: join(disk.path, 'data'), clock },
          { folder: stick.folder, by: 'Kim Lee', verifiers: [parseVerifier(stick.signer.vkey)] },
        ),
      ).rejects.toMatchObject({
        code: 'disk',
        message: expect.stringMatching(
          /^The kit requires 42\.\d MB of disk space on this laptop, but only 3\d(?:\.\d)? MB is available/u,
        ),
      });
      expect([...own.events({ types: KIT_EVENTS })]).toEqual([]);
    } finally {
      own.close();
      disk.unmount();
    }
  });

  it('aborts if the disk fills up, keeps the previous kit, and frees the space', async () => {
    const disk = mountSmallDisk('60m');
    const small = join(disk.path, 'data');
    const own = openJournal({ dataDir: small, clock });
    const place = { journal: own, dataDir: small, clock };
    const request = { folder: stick.folder, by: 'Kim Lee', verifiers: [parseVerifier(stick.signer.vkey)] };
    try {
      await importKit(place, request);
      stick.put('a-long-one', Buffer.alloc(9_000_000, 'long'));
      await stick.sign(8);
      await expect(
        importKit(place, {
          ...request,
          onProgress: () => {
            disk.empty();
            disk.fill();
          },
        }),
      ).rejects.toMatchObject({ code: 'disk', message: expect.stringContaining('The disk is full') });
      disk.empty();
      expect(kitFiles(small)['a-long-one']).toBeUndefined();
      expect(countStrayKitEntries(small)).toBe(0);
      await importKit(place, request);
      expect(kitFiles(small)['a-long-one']).toHaveLength(9_000_000);
    } finally {
      own.close();
      disk.unmount();
    }
  });
});
