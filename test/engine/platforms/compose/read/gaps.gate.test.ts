/** Reads a project in a temporary folder with the real script. A stand-in for Docker describes its containers. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openSource } from '../../../../../electron/engine/platforms/open-source.ts';
import { sourceFolder } from '../../../../support/source-folder.ts';

interface Running {
  image: string;
  env?: string[];
  mounts?: object[];
  /** Replaces fields of the container. */
  more?: object;
}

const DOCKER_STAND_IN = `case $1 in
  ps) echo id ;;
  container) cat "\${0%/*}/containers.json" ;;
  exec) shift 2; exec "$@" ;;
  *) exit 1 ;;
esac`;

/** @param programs Further stand-ins, keyed by their names. */
async function read(services: Record<string, Running>, compose: string, programs: Record<string, string> = {}) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'compose-gaps-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const containers = Object.entries(services).map(([service, { image, env = [], mounts = [], more }], index) => {
    const labels = { service, 'project.working_dir': root, 'project.config_files': 'compose.yaml' };
    const Labels = Object.fromEntries(Object.entries(labels).map(([key, text]) => [`com.docker.compose.${key}`, text]));
    return {
      Id: String(index).repeat(64),
      Image: 'a'.repeat(64),
      State: { Running: true },
      Mounts: mounts,
      Config: { Image: image, Env: env, Labels },
      HostConfig: {},
      NetworkSettings: {},
      ...more,
    };
  });
  writeFileSync(join(root, 'containers.json'), JSON.stringify(containers));
  if (compose !== '') writeFileSync(join(root, 'compose.yaml'), compose);
  writeFileSync(join(root, '.env'), 'APP_KEY=secret\n');
  for (const [name, code] of Object.entries({ docker: DOCKER_STAND_IN, ...programs }))
    writeFileSync(join(root, name), `#!/bin/sh\n${code}\n`, { mode: 0o755 });
  const request = {
    settings: { compose: 'shop', on: 'here' },
    definition: { places: { here: 'laptop' as const } },
    baseDir: root,
  };
  const source = openSource(sourceFolder({ PATH: `${root}:/usr/bin:/bin` }), request);
  const { gaps, data, images, links } = (await source.read(new AbortController().signal)).deployment;
  return {
    data,
    images,
    links,
    gaps: gaps.map(({ prerequisite, severity, text }) => `${prerequisite} ${severity} ${text}`).join('\n'),
  };
}

/** Has every tag that starts with "local/", and no image id. */
const TAGS_STAND_IN = `case $* in
  'image inspect --platform'*) exec echo sha256:content ;;
  'image inspect local/'*) exec echo '[{ "Id": "'$(echo "$3" | sha256sum | cut -c-64)'", "Os": "linux", "Architecture": "amd64", "Created": "2026-03-02T00:00:00Z" }]' ;;
esac
${DOCKER_STAND_IN}`;

const MARIADB = [{ db: { image: 'mariadb' } }, 'services: { db: { image: mariadb } }'] as const;

describe.runIf(process.platform === 'linux')('what a snapshot lacks', () => {
  it('reports an unreadable .env, although a variable can be recovered from the container', async () => {
    const { gaps } = await read(
      { web: { image: 'web', env: ['APP_KEY=secret'] } },
      'services: { web: { image: web, env_file: .env, environment: ["APP_KEY=${APP_KEY}"] } }',
      { head: 'case $3 in */.env) echo "Permission denied" >&2; exit 1 ;; esac; PATH=/usr/bin:/bin exec head "$@"' },
    );
    expect(gaps).toMatch(/^config fail \S+\.env cannot be read/mu);
  });

  it('reports a database on the host beside a cache in the project, and a writable /home', async () => {
    const mounts = [{ Type: 'bind', Source: '/home', Destination: '/files', RW: true }];
    const { gaps, links } = await read(
      { web: { image: 'web', env: ['DB_HOST=localhost'], mounts }, cache: { image: 'redis' } },
      'services: { web: { image: web }, cache: { image: redis } }',
    );
    expect(links?.needs).toMatchObject([{ kind: 'database', settings: ['DB_HOST'] }]);
    expect(gaps).toMatch(/^backups unknown The service web can write to \/home/mu);
  });

  it.each([
    ['2026-03-03', 'sha256:content', null],
    ['2026-03-03', 'sha256:other', ['images warn']],
    ['2026-03-01', 'sha256:other', ['images fail']],
  ])('judges the tag of a dropped image for a container of %s that runs %s', async (Created, digest, expected) => {
    const web = { image: 'local/web', more: { Created, ImageManifestDescriptor: { digest } } };
    const { gaps } = await read({ web }, 'services: { web: { image: local/web } }', { docker: TAGS_STAND_IN });
    expect(gaps.match(/^images \w+/gmu)).toEqual(expected);
  });

  it('stores the images of hooks and image volumes, or names them', async () => {
    const { gaps, images } = await read(
      { web: { image: 'web' } },
      `services: { web: { image: web, pre_start: [{ image: local/migrate }, { command: ls }, { image: pruned }],
        volumes: [{ type: image, source: local/fonts, target: /fonts }] } }`,
      { docker: TAGS_STAND_IN },
    );
    expect(images.flatMap(({ names }) => names)).toEqual(['local/migrate', 'local/fonts']);
    expect(gaps).toMatch(/^images fail The image pruned, which web needs for pre_start hook 3/mu);
  });

  it('names each setting that a derived file lacks, even an unknown one, but never its value', async () => {
    const HostConfig = { Future: 'hunter2', Unused: 0, Init: true, NetworkMode: `container:${'c'.repeat(64)}` };
    const { gaps } = await read({ web: { image: 'web', more: { HostConfig } } }, '');
    expect(gaps.match(/(?<="setting:)\w+/gu)).toEqual(['NetworkMode', 'Future']);
    expect(gaps).not.toContain('hunter2');
  });

  it('does not know the data of a server that cannot be queried', async () => {
    const { gaps } = await read(...MARIADB, { mariadb: 'exit 1' });
    expect(gaps).toMatch(/^backups unknown The database server db could not be queried/mu);
  });

  it("lists the databases that the application's account cannot see", async () => {
    const mariadb = `data=\${0%/*}/data
      case $* in
        --user=root*) exit 1 ;;
        *@@datadir) mkdir "$data" && cd "$data" && mkdir mysql shop old@002dshop lost+found '#innodb_redo' && pwd ;;
        *) printf 'server\\t11.4.2-MariaDB\\t3306\\tshop\\ndatabase\\tshop\\tutf8mb4\\tutf8mb4_bin\\n' ;;
      esac`;
    const { data } = await read(...MARIADB, { mariadb, docker: `export MYSQL_USER=shop\n${DOCKER_STAND_IN}` });
    expect(data.map(({ id }) => id)).toEqual(['database:db/old-shop', 'database:db/shop']);
  });
});
