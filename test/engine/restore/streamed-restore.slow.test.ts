// @needs borg, restic
/** Tests what a restore reads from an archive or a repository, and what it keeps on the laptop. */
import { hash, randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { selectAttributes } from '../../../electron/engine/backups/core/file-attributes.ts';
import type { EntryVisitor, FileTap, PassedEntry } from '../../../electron/engine/backups/core/file-pass.ts';
import type { ReadTask } from '../../../electron/engine/backups/core/reading.ts';
import type { RestoredFiles } from '../../../electron/engine/backups/core/restored-files.ts';
import { specFor } from '../../../electron/engine/backups/core/spec.ts';
import { errorOfOutput } from '../../../electron/engine/backups/formats/restic/restic-errors.ts';
import { judgeNode } from '../../../electron/engine/restore/judge/judge-node.ts';
import { openForRestore } from '../../../electron/engine/restore/open/open-for-restore.ts';
import { identifyParts } from '../../../electron/engine/restore/open/open-parts.ts';
import { plainPath } from '../../../electron/engine/backups/streamed/entry-tree.ts';
import { listFiles } from '../../../electron/engine/base/files/file-access.ts';
import { createAttributedFolder } from '../../support/file-attributes.ts';
import { type Bench, makeBench } from '../../support/probe.ts';
import { backUpWithRestic, PASSPHRASE, runIn } from '../backups/conformance/sample.ts';

const MIB = 1024 ** 2;
const NESTED = 'srv/backups/inner.tar';
let bench: Bench;
const at = (name: string): string => join(bench.folder, name);
const sh = (script: string): string => runIn(at('site'), ['sh', '-ec', script], { BORG_BASE_DIR: bench.folder });
const bytesOnLaptop = (): number => listFiles(bench.context().scratchDir).reduce((sum, { size }) => sum + size, 0);

beforeAll(() => {
  bench = makeBench({ key: PASSPHRASE });
  createAttributedFolder(at('site/srv/media'));
  for (const name of ['backups', 'logs']) mkdirSync(at(`site/srv/${name}`));
  writeFileSync(at('noise'), randomBytes(17 * MIB));
  writeFileSync(at('site/srv/logs/events.gz'), gzipSync(randomBytes(5 * MIB), { level: 0 }).subarray(0, -9));
  sh(`tar -C .. -cf ${NESTED} noise
    (cd srv/logs; sha256sum events.gz >SHA256SUMS)
    (cd srv/media; mkdir -m 1777 empty; ln -s tool alias; mkfifo pipe; chmod 6755 tool; chmod 2750 .
      for n in 1 2 3; do echo $n >twin$n; done; mkdir more; ln twin? more; touch -r tool twin?)
    mkdir other; echo 1 >'other/why?'; ln 'other/why?' srv/media/outer
    tar -cf ../tar srv; borg init -e none ../borg; borg create ../borg::one other srv`);
  backUpWithRestic(at('site'), at('restic'));
});
afterAll(() => bench.remove());

async function restore(
  engine: 'tar' | 'restic' | 'borg',
  task: Pick<ReadTask, 'only' | 'tap'>,
  look: (files: RestoredFiles) => unknown = () => {},
) {
  const cipher = engine === 'restic' ? { secret: 'key' } : undefined;
  const spec = { ...specFor({ at: at(engine) }, engine), level: 'restored' as const, cipher };
  const request = { ...task, spec, context: bench.context(), isPart: false, enclosure: undefined };
  const node = await openForRestore(request, async ({ restored }) => {
    if (restored?.files !== undefined) await look(restored.files);
  });
  return judgeNode(node, { isCheck: true });
}

it.each(['restic', 'borg'] as const)('passes one folder of %s with all its metadata', async (engine) => {
  const entries = new Map<string | null, PassedEntry>();
  const tap: FileTap = (pass) => (visit, context, isRepeated) => {
    const recording: EntryVisitor = (entry) => {
      entries.set(plainPath(entry.name), entry);
      return visit(entry);
    };
    return pass(recording, context, isRepeated);
  };
  const { outcome, summary } = await restore(engine, { only: 'srv/media', tap }, ({ omitted }) =>
    expect(Array.from(omitted ?? [], ({ name }) => name)).toContain(NESTED),
  );
  expect(outcome, summary).toBe('pass');
  expect([...entries.keys()].filter((name) => name?.startsWith('srv/media') !== true)).toEqual(['srv']);
  expect(Object.fromEntries(entries)).toMatchObject({
    'srv/media': { type: 'folder', owner: { mode: 0o2750 } },
    'srv/media/empty': { type: 'folder', owner: { mode: 0o1777 } },
    'srv/media/tool': { type: 'file', owner: { mode: 0o6755 } },
    'srv/media/outer': { type: 'file' },
    'srv/media/alias': { type: 'symlink', target: 'tool' },
  });
  expect(entries.get('srv/media/pipe')?.type).not.toBe('file');
  const { owner, records = new Map<string, string>() } = entries.get('srv/media') ?? {};
  const attributes = owner?.attributes ?? selectAttributes(records);
  expect([...(attributes?.keys() ?? [])]).toEqual(['SCHILY.xattr.user.bucket', 'SCHILY.acl.default']);
  // The twins differ only in their content.
  const links = [...entries.values()].filter(({ type }) => type === 'link');
  expect(links).toHaveLength(4);
  for (const { name, target } of links) sh(`test ${name} -ef ${target}`);
});

it('checks a large compressed file on the way', async () => {
  const { summary } = await restore('restic', { only: 'srv/logs', tap: (pass) => pass }, () =>
    expect(bytesOnLaptop()).toBeLessThan(MIB),
  );
  expect(summary).toMatch(/events\.gz cannot be read.*truncated/u);
});

// A tar member of this size is only too large to keep if another path is selected.
it.each([
  ['restic', NESTED],
  ['borg', NESTED],
  ['tar', 'noise'],
] as const)('opens a large part of %s as a stream', async (engine, only) => {
  const digests: string[] = [];
  const { summary } = await restore(engine, { only }, async (files) => {
    const context = bench.context();
    for await (const part of identifyParts(files, [], { depth: 1, opened: { count: 0 } }, context))
      if ('spec' in part && part.spec.stored !== undefined)
        digests.push(hash('sha256', await buffer(part.spec.stored.read(context))));
    if (bytesOnLaptop() > 2 * MIB) digests.push('too much on disk');
  });
  expect(digests, summary).toEqual([hash('sha256', readFileSync(at(`site/${NESTED}`)))]);
});

it.each([
  ['s3://backups/shop', 'The provided token has expired.', 'denied'],
  ['s3://backups/shop', 'dial tcp: lookup store on 127.0.0.53:53: server misbehaving', 'unreachable'],
  ['/mnt/nas', 'read /mnt/nas/data/0a: stale file handle', 'unreachable'],
])('does not blame the repository %s for "%s"', (location, text, reason) => {
  expect(() => errorOfOutput(specFor({ at: location }, 'restic'), text)).toThrow(expect.objectContaining({ reason }));
});

it('fails only the restore whose data is corrupt', async () => {
  for (const { path, size } of listFiles(at('restic/data')).filter((pack) => pack.size > MIB)) {
    const bytes = readFileSync(path);
    for (let offset = 50_000; offset < size - 50_000; offset += 400_000) bytes.fill(7, offset, offset + 2);
    sh(`chmod u+w ${path}`);
    writeFileSync(path, bytes);
  }
  expect(await restore('restic', { only: 'srv/logs', tap: (pass) => pass })).toMatchObject({
    outcome: 'fail',
    evidence: { fault: 'damaged' },
  });
  expect(await restore('restic', { only: 'media/tool', tap: (pass) => pass })).toMatchObject({ outcome: 'pass' });
});
