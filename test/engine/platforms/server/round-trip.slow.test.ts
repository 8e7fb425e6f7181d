// @needs root, setcap
/** Takes generated files through the read script, the layers and the merge. GNU find and tar judge the result, and then the comparison. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { shellText } from '../../../../electron/contract/quoting.ts';
import { splitMembers } from '../../../../electron/engine/backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../../../electron/engine/backups/layers/byte-source.ts';
import { compareDisks } from '../../../../electron/engine/comparison/host/compare-disks.ts';
import {
  type ListedPath,
  packListing,
  unpackListing,
} from '../../../../electron/engine/comparison/host/disk-listing.ts';
import { listDisk } from '../../../../electron/engine/platforms/server/measure/list-disk.ts';
import { DiskClasses } from '../../../../electron/engine/platforms/server/read/disk-classes.ts';
import { listDisks } from '../../../../electron/engine/platforms/server/read/disk-listing.ts';
import { PackageFiles } from '../../../../electron/engine/platforms/server/read/package-files.ts';
import { planLayers } from '../../../../electron/engine/platforms/server/read/plan-layers.ts';
import { END_OF_ARCHIVE } from '../../../../electron/engine/platforms/server/rebuild/call-merge.ts';
import { importLayers } from '../../../../electron/engine/snapshots/store/import-layers.ts';
import { IncomingBlobs } from '../../../../electron/engine/snapshots/store/incoming-blobs.ts';
import {
  decryptWithKey,
  generateSnapshotKey,
  recipientOfKey,
} from '../../../../electron/engine/snapshots/store/key.ts';
import { imagesOfLayers } from '../../../../electron/engine/snapshots/store/layer-images.ts';
import { hexOf } from '../../../../electron/engine/snapshots/store/paths.ts';
import type { FetchFiles, PlannedLayer } from '../../../../electron/engine/snapshots/store/source.ts';
import { withAnswers } from '../../../support/answering-host.ts';
import { requestOf, TargetFolder } from '../../../support/merge-program.ts';
import { isLongRun } from '../../../support/property-seed.ts';

const READ_VERBS = new URL('../../../../electron/engine/platforms/server/read/verbs.sh', import.meta.url);
/** The listing starts at the working folder instead of the machine's root. */
const VERBS = readFileSync(READ_VERBS, 'utf8').replace('nice find / ', 'nice find . ').replace('%T@ %p', '%T@ /%P');
const STATE_VERBS = readFileSync(new URL('../measure/verbs.sh', READ_VERBS), 'utf8').replace(
  'set -- / ',
  'set -- "$PWD" ',
);
const LIST = String.raw`find opt -printf '%p %y %U:%G %m %n %l' -type f -printf ' %s' -size +1M -printf ' %.1S' , -printf '\0' | sort -z
tar -c --sort=name --mtime=@0 --numeric-owner --xattrs --xattrs-include='*' --pax-option=delete=atime,delete=ctime opt | cksum`;

const KINDS = {
  file: 'echo "$p" >"$p"',
  folder: 'mkdir "$p"',
  pipe: 'mkfifo "$p"',
  symlink: 'ln -s ../nowhere "$p"',
  sparse: 'truncate --size 3M "$p"',
  'hard link': 'echo linked >"$p"; ln "$p" "$p.2"',
  'linked and sparse': 'truncate --size 3M "$p"; ln "$p" "$p.2"',
};
const ATTRIBUTES = {
  'user.origin': '00ff',
  'security.capability': '0100000200040000000000000000000000000000',
  'system.posix_acl_access': '0200000001000600ffffffff020004003930000004000400ffffffff10000400ffffffff20000000ffffffff',
};
const SET_ATTRIBUTE = "python3 -Sc 'import os, sys; os.setxattr(*sys.argv[1:3], bytes.fromhex(sys.argv[3]))'";

/** Each changes one property of the file that every root has, and gives the row that must report it. */
const DAMAGES = [
  ['rm opt/tool', 'Missing files'],
  ['rm opt/tool; mkdir opt/tool', 'File types'],
  ['chown 7 opt/tool', 'Owners'],
  ['chmod 700 opt/tool', 'Modes'],
  ['setcap -r opt/tool', 'Capabilities'],
  ['cp -a opt/tool opt/copy; mv opt/copy opt/tool', 'Hard links'],
  ['truncate --size 1 opt/tool', 'File sizes'],
] as const;
const TOOL =
  'mkdir -p opt; echo tool >opt/tool; chmod 755 opt/tool; ln opt/tool opt/tool2; setcap cap_net_raw=ep opt/tool';

const id = fc.constantFrom(0, 1000, 65_534, 200_113, 3_000_000);
const entry = fc.record({
  folder: fc.constantFrom('opt', 'opt/one', 'opt/one/a b', 'opt/two'),
  name: fc.constantFrom('plain', '-rf', 'line\nbreak', String.raw`back\slash*`, `größe${'n'.repeat(120)}`),
  create: fc.constantFrom(...Object.values(KINDS)),
  owner: fc.tuple(id, id),
  mode: fc.integer({ min: 0, max: 0o7777 }),
  attribute: fc.option(fc.constantFrom(...Object.entries(ATTRIBUTES)), { freq: 2 }),
});
const scripts = fc
  .array(entry, { minLength: 12, maxLength: 20 })
  .map((entries) =>
    entries.flatMap(({ folder, name, create, owner, mode, attribute }, index) => [
      `mkdir -p ${shellText(folder)}; p=${shellText(`${folder}/${name}${index}`)}; ${create}`,
      `chown -h ${owner.join(':')} "$p"; [ -h "$p" ] || chmod ${mode.toString(8)} "$p"`,
      attribute === null ? '' : `[ ! -f "$p" ] || ${SET_ATTRIBUTE} "$p" ${attribute.join(' ')}`,
    ]),
  );

const shell = (cwd: string, script: string, input = ''): Buffer =>
  execFileSync('sh', ['-c', script], { cwd, input, maxBuffer: Infinity });

async function classify(root: string): Promise<DiskClasses> {
  const packages = new PackageFiles({ status: '', diversions: '', lists: '', changed: '', merged: [] });
  const lists = { apart: [], data: [], include: [], excludedFiles: [], usedCaches: [] };
  const classes = new DiskClasses({ ...lists, packages, otherFiles: new Set() });
  const disk_listing = shell(root, `${VERBS}\ndo_disk_listing ./var ./usr`);
  await withAnswers({ disk_listing }, (host) => listDisks(host, [], (found) => classes.add(found)));
  return classes;
}

/** Stores the layers as a refresh does, and returns their content. */
async function copy(root: string, layers: PlannedLayer[]): Promise<Buffer> {
  const fetchFiles: FetchFiles = (files) => {
    const list = files.map(({ path }) => `.${path}\0`).join('');
    const archive = shell(root, `${VERBS}\nnumber() { :; }; do_archive ${Buffer.byteLength(list)} plain 4<&0`, list);
    return splitMembers(new ByteSource(Readable.from([archive])));
  };
  const folder = join(root, 'var/blobs');
  mkdirSync(folder, { recursive: true });
  const key = await generateSnapshotKey();
  const recipient = (await recipientOfKey(key)) ?? '';
  const blobs = new IncomingBlobs(folder, () => {});
  const request = { layers, known: new Map(), fetchFiles, recipient, blobs, signal: new AbortController().signal };
  const [, settings] = await importLayers(imagesOfLayers(layers, ''), request);
  const read = (digest = ''): Buffer => readFileSync(join(folder, hexOf(digest)));
  const manifest = z
    .object({ layers: z.array(z.object({ digest: z.string() })) })
    .parse(JSON.parse(read(settings?.manifest).toString()));
  const contents = await Promise.all(manifest.layers.map(({ digest }) => decryptWithKey(read(digest), key, recipient)));
  return Buffer.concat([...contents, END_OF_ARCHIVE]);
}

async function listPlainly(root: string): Promise<ListedPath[]> {
  const ask = (verb: string): Buffer =>
    shell(root, `PATH=$PATH:/sbin\n${STATE_VERBS}\ndo_${verb} "$PWD/var" "$PWD/usr"`);
  const answers = { state_disk: ask('state_disk'), state_capabilities: ask('state_capabilities') };
  const entries: ListedPath[] = [];
  await withAnswers(answers, (host) => listDisk(host, [], (found) => entries.push(found)));
  return unpackListing(packListing(entries.map((found) => ({ ...found, path: found.path.slice(root.length) }))));
}

async function listDifferences(production: readonly ListedPath[], root: string): Promise<string[]> {
  const rebuilt = new Map((await listPlainly(root)).map((found) => [found.path, found]));
  const expectOwner = ({ uid, gid }: ListedPath): string => `${uid}:${gid}`;
  const rows = compareDisks({ production, rebuilt, expectOwner, listedAt: Infinity, deviations: [], dataFolders: [] });
  return rows.filter(({ result }) => result === 'different').map(({ item }) => item);
}

it('keeps owners, modes, links, holes and attributes, and reports damage', { timeout: 600_000 }, async () => {
  let round = 0;
  const isFaithful = fc.property(scripts, async (lines) => {
    const { root } = await TargetFolder.create({}, requestOf({}));
    shell(root, ['set -e', 'PATH=$PATH:/sbin', TOOL, ...lines].join('\n'));
    const classes = await classify(root);
    const layers = Object.groupBy(planLayers(classes, new Set()).layers, ({ kind }) => kind);
    const target = await TargetFolder.create({}, requestOf({}, { sparse_files: classes.sparseFiles }));
    target.merge('create-folders', await copy(root, layers.folders ?? []));
    target.merge('stage-settings', await copy(root, layers.files ?? []));
    target.merge('apply-settings');
    target.merge('complete-data', END_OF_ARCHIVE);
    const list = (folder: string): string[] => shell(folder, LIST).toString().split('\0');
    expect(list(target.root)).toEqual(list(root));
    const production = await listPlainly(root);
    expect(await listDifferences(production, target.root)).toEqual([]);
    const [damage, row] = DAMAGES[round++ % DAMAGES.length] ?? [];
    shell(target.root, `PATH=$PATH:/sbin; ${damage}`);
    expect(await listDifferences(production, target.root)).toContain(`${row} on the disk`);
  });
  await fc.assert(isFaithful, {
    numRuns: isLongRun ? 100 : DAMAGES.length,
    plugins: [fc.unbiased()],
    endOnFailure: true,
  });
});
