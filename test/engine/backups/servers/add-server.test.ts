import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { zstdCompressSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { z } from 'zod';
import { findPostgresForDump } from '../../../../electron/engine/databases/postgres/server/find-postgres.ts';
import { withToolbox } from '../../../../electron/engine/checks/readiness/readiness.ts';
import { addServer, type AddServerRequest } from '../../../../electron/engine/backups/servers/add-server.ts';
import type { AddedServer } from '../../../../electron/engine/backups/servers/added-servers.ts';
import { pinnedBuilds, type PinnedPackage } from '../../../../electron/engine/backups/servers/pinned-builds.ts';
import { mirrorServer } from '../../../../electron/engine/backups/servers/relocate.ts';
import { findProgramPath } from '../../../../electron/engine/base/tool/find-program.ts';
import { commandFolder, errorOf, type CommandFolder } from '../../../support/command-folder.ts';

const PLACEHOLDER = '/build/'.padEnd(255, '_placehold');
const PROGRAM = `code\0${PLACEHOLDER}/share/zoneinfo\0more code`;
const programIn = (folder: string): string => `code\0${`${folder}/share/zoneinfo`.padEnd(271, '\0')}more code`;
const published = new Map<string, Buffer>();

const channel = createServer(({ url = '' }, response) => {
  const [, kind, path = ''] = /^\/(\w+)\/(.*)$/u.exec(url) ?? [];
  const bytes = published.get(path) ?? Buffer.alloc(0);
  if (kind === 'good') response.end(bytes);
  else if (kind === 'changed') response.end(path.includes('openssl') ? Buffer.from(bytes).fill(1, 10, 14) : bytes);
  else if (kind === 'moved') response.writeHead(302, { location: `/good/${path}` }).end();
  else if (kind === 'circle') response.writeHead(302, { location: url }).end();
  else if (kind === 'cut') response.write(bytes.subarray(0, 50), () => response.destroy());
  else response.writeHead(404).end();
}).listen(0, '127.0.0.1');
await once(channel, 'listening');
const { port } = z.object({ port: z.int() }).parse(channel.address());
const address = (kind: string): URL => new URL(`http://127.0.0.1:${port}/${kind}/`);

async function archive(files: Record<string, string>): Promise<Buffer> {
  const tar = pack();
  for (const [name, text] of Object.entries(files))
    if (text.startsWith('->')) tar.entry({ name, type: 'symlink', linkname: text.slice(2) });
    else tar.entry({ name, mode: 0o755 }, text);
  tar.finalize();
  return zstdCompressSync(await buffer(tar));
}

async function publish(name: string, files: Record<string, string>): Promise<PinnedPackage> {
  const paths = Object.keys(files).map((_path) => ({ _path, file_mode: 'binary', prefix_placeholder: PLACEHOLDER }));
  const zip = new ZipFile();
  zip.addBuffer(await archive(files), `pkg-${name}.tar.zst`);
  zip.addBuffer(await archive({ 'info/paths.json': JSON.stringify({ paths }) }), `info-${name}.tar.zst`);
  zip.end();
  const path = `linux-64/${name}.conda`;
  const bytes = await buffer(zip.outputStream);
  published.set(path, bytes);
  return { path, size: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
}

async function add(major: number, request: Partial<AddServerRequest> = {}): Promise<AddedServer> {
  const programs = { 'bin/postgres': PROGRAM, 'bin/initdb': PROGRAM, 'bin/psql': '' };
  const packages = packagesOf.get(major) ?? [
    await publish(`postgresql-${major}.1-0`, { ...programs, 'share/postgres.bki': `# PostgreSQL ${major}\n` }),
    await publish(`openssl-3-${major}`, { 'bin/openssl': '', 'lib/ssl.so.3': '', 'lib/ssl.so': '->ssl.so.3' }),
  ];
  packagesOf.set(major, packages);
  const { signal } = new AbortController();
  return addServer(
    { name: 'postgres', major, version: `${major}.1`, packages },
    { dataDir: cli.data, env: {}, signal, from: address('good'), progress() {}, ...request },
  );
}

const packagesOf = new Map<number, PinnedPackage[]>();
let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder({ PATH: '' });
});
afterEach(() => cli.remove());
afterAll(() => void channel.close());

describe('an added server', () => {
  it('is downloaded from a URL, locates its folder, and provides only its own programs', async () => {
    const { folder } = await add(90, { from: address('moved') });
    expect(readFileSync(join(folder, 'bin/postgres'), 'utf8')).toBe(programIn(folder));
    expect(readdirSync(join(folder, 'bin'))).toEqual(['initdb', 'postgres', 'psql']);
    expect(readlinkSync(join(folder, 'lib/ssl.so'))).toBe('ssl.so.3');
  });

  it('comes from the folder that another laptop saved', async () => {
    const stick = join(cli.folder, 'stick');
    await add(90, { save: stick, dataDir: join(cli.folder, 'other') });
    expect(await add(90, { from: stick })).toMatchObject({ version: '90.1' });
    await expect(add(91, { from: stick })).rejects.toThrow('postgresql-91.1-0.conda was not found in');
  });

  it.each([
    ['changed', 'does not match its pinned SHA-256'],
    ['cut', 'could not be downloaded'],
    ['circle', 'status 302'],
    ['absent', 'status 404'],
  ])('stays as it was when a download is %s', async (kind, words) => {
    const { folder } = await add(90);
    await expect(add(90, { from: address(kind) })).rejects.toThrow(words);
    expect(readdirSync(join(cli.data, 'servers'))).toEqual(['postgres-90']);
    expect(readdirSync(join(folder, 'lib'))).toHaveLength(2);
  });

  it('is mirrored for another account without a change to the original', async () => {
    const added = await add(90);
    const mirror = join(cli.folder, 'mirror');
    mirrorServer(added, mirror, ['postgres']);
    expect(readFileSync(join(mirror, 'bin/postgres'), 'utf8')).toBe(programIn(mirror));
    expect(readFileSync(join(added.folder, 'bin/postgres'), 'utf8')).toBe(programIn(added.folder));
  });

  it('restores dumps of its version, and hides no newer client from a runbook', async () => {
    const installed = join((await add(91, { dataDir: join(cli.folder, 'system') })).folder, 'bin');
    const env = (): Record<string, string> => withToolbox({ PATH: installed }, cli.data);
    await add(90);
    expect(findProgramPath('psql', env())).toContain('postgres-91');
    await add(92);
    expect(findProgramPath('psql', env())).toContain('postgres-92');
    expect([89, 90, 91, undefined].map((major) => findPostgresForDump(env(), major)?.major)).toEqual([92, 90, 91, 92]);
  });
});

it.runIf(pinnedBuilds('postgres').length > 0).each([
  [['postgres@16'], '--save FOLDER'],
  [['postgres@16', '--from', 'nowhere'], 'must be an existing folder or'],
  [['postgres@9'], '13, 14, 15, 16, 17, 18'],
  [['mysql@8'], 'kit add mysql@8.4 --save FOLDER'],
  [['mysql@5.7'], '8.0, 8.4, 9.6'],
  [['postgres'], 'such as postgres@16'],
])('kit add %j says what to do', async (words, advice) => {
  expect(JSON.stringify(errorOf(await cli.run('kit', 'add', ...words, '--json')))).toContain(advice);
});
