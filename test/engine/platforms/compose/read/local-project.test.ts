import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deployment } from '../../../../../electron/contract/snapshot.ts';
import type { Reading } from '../../../../../electron/engine/snapshots/store/source.ts';
import { findCertificates } from '../../../../../electron/engine/snapshots/sources/certificates.ts';
import { discover } from '../../../../../electron/engine/platforms/discover.ts';
import { openSource } from '../../../../../electron/engine/platforms/open-source.ts';
import { makeAuthority, makeLeaf } from '../../../../support/certificates.ts';
import { sourceFolder } from '../../../../support/source-folder.ts';

const root = mkdtempSync(join(tmpdir(), 'local-project-'));
afterAll(() => rmSync(root, { recursive: true }));
const { signal } = new AbortController();

const FILES = {
  'compose.yaml': `
name: Notes
include: [parts/db.yaml]
services:
  web:
    extends: { file: parts/base.yaml, service: app }
    environment:
      APP_KEY: \${APP_KEY}
      API_TOKEN: \${API_TOKEN}
      DATABASE_URL: postgres://notes:p%40ss@db/notes
      REPORTS_DB_HOST: reports.example.com
    secrets: [signing]
    volumes: [./media:/app/media, /srv/shared:/shared, /var/run/docker.sock:/var/run/docker.sock, /app/cache]
  mail: { extends: web, command: [php, artisan, 'queue:work'] }
  proxy:
    image: caddy:2
    ports: ['\${PORT:-443}:443', '127.0.0.1:8000-8001:80-81/udp']
    volumes: [./conf:/etc/caddy, /etc/ssl/notes:/certs:ro]
  debug: { image: adminer, profiles: [debug] }
secrets:
  signing: { file: ./secrets/signing }
`,
  'compose.override.yaml': 'services: { proxy: { cap_add: [NET_ADMIN] } }\n',
  'parts/base.yaml': 'services: { app: { image: "notes:${TAG}", env_file: app.env } }\n',
  'parts/app.env': 'SMTP_PASSWORD="a$$b"\n',
  'parts/db.yaml': `
services:
  db: { image: postgres:16, environment: { POSTGRES_DB: notes }, volumes: [db:/var/lib/postgresql/data] }
volumes: { db: }
`,
  '.env': "TAG=1.4\nAPP_KEY='ke$y'\n",
  'secrets/signing': 'sign-me\n',
  'conf/Caddyfile': 'notes.example.com\n',
  'conf/app.ini': '[security]\nSECRET_KEY = from-ini\n',
  'bin/docker': '#!/bin/sh\n# A stand-in for an engine without images.\nexit 1\n',
};

describe('a copy of a Compose project', () => {
  let reading: Reading;
  beforeAll(async () => {
    for (const [name, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text, { mode: 0o700 });
    }
    const folder = sourceFolder({ PATH: join(root, 'bin'), API_TOKEN: 'from-the-shell', PORT: '1' });
    const [candidate] = (await discover(folder, { file: root }, signal)).candidates;
    if (candidate === undefined) throw new Error('no project was found');
    reading = await openSource(folder, { settings: candidate.settings, definition: {}, baseDir: root }).read(signal);
  });

  it('has the services of the active profiles, with their roles', () => {
    const { workloads, runtime, host } = Deployment.parse(reading.deployment);
    expect([host, runtime]).toMatchObject([null, { project: 'notes', folder: '/srv/notes' }]);
    expect(workloads.map(({ name, role }) => `${name} ${role}`)).toEqual([
      'db database',
      'mail job',
      'proxy proxy',
      'web application',
    ]);
    expect(workloads[2]?.privileges).toEqual(['cap_add: NET_ADMIN']);
    expect(workloads[2]?.ports.map(({ port, protocol }) => `${port}/${protocol}`)).toEqual([
      '443/tcp',
      '8000/udp',
      '8001/udp',
    ]);
  });

  it('stores every file that the project refers to', () => {
    const stored = reading.files
      .filter(({ kind }) => kind === 'file')
      .map(({ path }) => path.replace('/srv/notes/', ''));
    expect(stored).toEqual(
      Object.keys(FILES)
        .filter((name) => name !== 'bin/docker')
        .sort(),
    );
  });

  it('lists the data', () => {
    expect(reading.deployment.data.map(({ id, files_of }) => [id, files_of])).toEqual([
      ['database:db/notes', null],
      ['folder:/srv/notes/media', null],
      ['folder:/srv/shared', null],
      ['volume:db', 'db'],
      ['volume:mail/app/cache', null],
      ['volume:web/app/cache', null],
    ]);
  });

  it('names the secrets, and takes none from the shell', () => {
    expect(
      Object.fromEntries(Object.entries(reading.values.secrets).map(([name, { value }]) => [name, value])),
    ).toEqual({
      APP_KEY: 'ke$y',
      DATABASE_URL: 'p@ss',
      SMTP_PASSWORD: 'a$b',
      'app.ini/SECRET_KEY': 'from-ini',
      signing: 'sign-me',
    });
    expect(JSON.stringify(reading.deployment)).not.toMatch(/ke\$y|p%40ss|from-ini|sign-me/u);
  });

  it('reports what a rebuild would lack', () => {
    const gaps = reading.deployment.gaps.map(
      ({ prerequisite, severity, text }) => `${prerequisite} ${severity} ${text}`,
    );
    for (const expected of [
      /^keys fail .*API_TOKEN/u,
      /^images fail .*docker pull notes:1\.4/u,
      /^config fail \/etc\/ssl\/notes is outside/u,
    ])
      expect(gaps).toContainEqual(expect.stringMatching(expected));
    expect(gaps).toHaveLength(7);
    expect(reading.deployment.links?.needs).toMatchObject([{ kind: 'database', settings: ['REPORTS_DB_HOST'] }]);
  });
});

describe('certificates', () => {
  const pem = (name: string): string => readFileSync(join(root, name), 'utf8');
  beforeAll(() => {
    makeAuthority(root, 'ca');
    for (const name of ['new', 'old']) makeLeaf(root, name, { by: 'ca' });
  });
  const find = (files: Record<string, string>) =>
    findCertificates(Object.entries(files).map(([path, text]) => ({ path, text, inData: null }))).certificates.map(
      ({ path, key_path, key_matches }) => [path, key_path, key_matches],
    );

  it('pairs a certificate with the key that the proxy loads, even if another one fits', () => {
    const files = {
      '/c/site.crt': pem('new.crt'),
      '/c/a.key': pem('old.key'),
      '/c/b.key': pem('new.key'),
      '/c/ca.crt': pem('ca.crt'),
    };
    expect(find(files)).toEqual([['/c/site.crt', '/c/b.key', true]]);
    const conf = 'ssl_certificate /etc/certs/site.crt;\nssl_certificate_key /etc/certs/a.key;';
    expect(find({ ...files, '/nginx.conf': conf, '/c/former.crt': pem('old.crt') })).toEqual([
      ['/c/site.crt', '/c/a.key', false],
    ]);
  });

  it("skips certbot's earlier certificates", () => {
    const live = { '/le/live/x/cert.pem': pem('new.crt'), '/le/live/x/fullchain.pem': pem('new.crt') + pem('ca.crt') };
    expect(
      find({ '/le/archive/x/cert1.pem': pem('old.crt'), ...live, '/le/live/x/privkey.pem': pem('new.key') }),
    ).toEqual([['/le/live/x/fullchain.pem', '/le/live/x/privkey.pem', true]]);
  });

  it("reads Traefik's store", () => {
    const entry = { domain: { main: 'a.example' }, certificate: btoa(pem('new.crt')), key: btoa(pem('new.key')) };
    const path = '/acme.json#a.example';
    expect(find({ '/acme.json': JSON.stringify({ le: { Certificates: [entry] } }) })).toEqual([[path, path, true]]);
  });
});
