// @needs borg, busybox, restic
/** Tests that the `restore` step keeps extended attributes and ACLs. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ATTRIBUTES_LOST } from '../../electron/contract/run/lost-attributes.ts';
import {
  createAttributedFolder,
  listAttributes,
  portableAttributes,
  shareWithSamba,
} from '../support/file-attributes.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const KEY = 'lantern-key';
let bench: RestoreBench;
const sh = (script: string): string => shellIn(bench.cli, script);

beforeEach(() => {
  bench = new RestoreBench({ KEY });
  createAttributedFolder(bench.at('media'));
});
afterEach(() => bench.cli.remove());

/** Returns the run's report. */
async function restore(path: string, backup: object = {}, runner = bench): Promise<string> {
  const system = {
    backups: { files: { at: bench.at(path), ...backup } },
    places: { there: { folder: bench.at('live/media') } },
    secrets: { key: { sources: [{ env: 'KEY' }] } },
  };
  runner.write(system, [{ backup: 'files', on: 'there' }]);
  const run = await runner.run('live');
  expect(run.status, run.why).toBe(0);
  sh('diff -r media live/media');
  await runner.cli.run('report', 'last', '--format', 'html', '-o', bench.at('report.html'));
  return sh('cat report.html');
}

it.each([
  ['xattrs.tar', 'tar --xattrs -cf xattrs.tar media'],
  ['acls.tar', "tar --acls --xattrs --xattrs-exclude='system.*' -cf acls.tar media"],
  ['daily', 'seq 3 | split -l 1 - media/; mkdir -p daily/2026-01-02; cp -a media daily/2026-01-02'],
  ['borg', 'export BORG_BASE_DIR=$PWD; borg init -e none borg; borg create borg::one media'],
  ['restic', `RESTIC_PASSWORD=${KEY} restic -q --no-cache -r restic backup media`],
])('restores them from %s, without those that grant privileges', async (path, backUp) => {
  if (path === 'restic') resticInitStandIn(bench.at(path), KEY);
  shareWithSamba(bench.at('media'));
  sh(backUp);
  expect(await restore(path, path === 'restic' ? { key: 'key' } : {})).not.toContain(ATTRIBUTES_LOST);
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('media')));
});

it('restores an attribute that restic cannot write into a tar archive', async () => {
  resticInitStandIn(bench.at('restic'), KEY);
  sh(`python3 -c "import os; os.setxattr('media/tool', 'user.a=b', b'c')"`);
  sh(`RESTIC_PASSWORD=${KEY} restic -q --no-cache -r restic backup media`);
  await restore('restic', { key: 'key' });
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('media')));
});

it('restores them from a large archive inside restic', async () => {
  resticInitStandIn(bench.at('restic'), KEY);
  sh('truncate -s 17M media/video; tar --xattrs -C media -cf media.tar .');
  sh(`RESTIC_PASSWORD=${KEY} restic -q --no-cache -r restic backup media.tar`);
  await restore('restic', { key: 'key', only: 'media.tar/.' });
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('media')));
});

it("reads bsdtar's records, and warns about an ACL that the target rejects", async () => {
  const acl = (entry: string): string => `user::rw-,group::r--,other::r--,${entry},mask::rw-`;
  const records = {
    'media/tool': { 'LIBARCHIVE.xattr.user.a%20b%3D': '/wA', 'SCHILY.acl.access': acl('user:gone:rw-:4711') },
    'media/shared/plain': { 'SCHILY.acl.access': acl('user:gone:rw-') },
  };
  bench.cli.write(
    'pack.py',
    `import tarfile
def mark(member):
    member.pax_headers = ${JSON.stringify(records)}.get(member.name, {})
    return member
with tarfile.open('bsd.tar', 'w') as archive:
    archive.add('media', filter=mark)`,
  );
  sh('python3 pack.py');
  expect(await restore('bsd.tar')).toContain(ATTRIBUTES_LOST);
  expect(listAttributes(bench.at('live/media'))).toEqual([
    expect.stringMatching(/^system.posix_acl_access tool .*0200060067120000/u),
    'user.a b= tool ff00',
  ]);
});

it('leaves out the attributes of macOS without a warning', async () => {
  sh('tar --format=pax --pax-option=SCHILY.xattr.com.apple.quarantine:=0081 -cf mac.tar media');
  expect(await restore('mac.tar')).not.toContain(ATTRIBUTES_LOST);
});

it('restores the files with a warning if the target has BusyBox tar', async ({ onTestFinished }) => {
  sh('tar --xattrs -cf media.tar media; mkdir bin; ln -s "$(command -v busybox)" bin/tar');
  const runner = new RestoreBench({ KEY, PATH: `${bench.at('bin')}:${process.env['PATH']}` });
  onTestFinished(() => runner.cli.remove());
  expect(await restore('media.tar', {}, runner)).toContain(ATTRIBUTES_LOST);
});
