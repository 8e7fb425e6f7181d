import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { comparePackages } from '../../../../electron/engine/snapshots/store/packages.ts';
import type { HostEntry } from '../../../../electron/engine/snapshots/sources/host-files.ts';
import { classifyPath } from '../../../../electron/engine/platforms/systemd/read/classify-path.ts';
import { proposeServices } from '../../../../electron/engine/platforms/systemd/read/discover-services.ts';
import { listPackages } from '../../../../electron/engine/platforms/systemd/read/packages.ts';
import { findSites } from '../../../../electron/engine/platforms/systemd/read/proxies.ts';
import {
  parseDirectives,
  parseEnvironmentFile,
  type Service,
} from '../../../../electron/engine/platforms/systemd/read/read-service.ts';
import { pathsIn, type Use } from '../../../../electron/engine/platforms/systemd/read/references.ts';
import { parseListen, parseListeners } from '../../../../electron/engine/platforms/systemd/read/sockets.ts';
import { gapsOfUnit } from '../../../../electron/engine/platforms/systemd/read/unit-gaps.ts';
import { parseUnits, Properties, type Unit } from '../../../../electron/engine/platforms/systemd/read/units.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../../../fixtures/systemd/${name}`, import.meta.url), 'utf8');
const UNITS: Unit[] = parseUnits(fixture('units.txt')).map((unit) => ({
  ...unit,
  package: unit.file.startsWith('/lib/') ? 'some' : null,
}));
const BILLING = UNITS.find(({ name }) => name === 'billing.service') ?? expect.fail();

describe('service discovery', () => {
  it("proposes the application with its timer, and none of the system's own units", () => {
    expect(proposeServices(UNITS)).toMatchObject([
      {
        name: 'billing',
        workloads: ['billing.service', 'billing-reminder.service', 'billing-reminder.timer'],
        settings: { systemd: ['billing.service'], paused: ['billing-reminder.timer'] },
      },
    ]);
  });

  it('pauses a worker, and keeps services apart that only share www-data', () => {
    const units = ['wiki-worker', 'wiki', 'blog'].map((name) => ({
      ...BILLING,
      name: `${name}.service`,
      user: 'www-data',
    }));
    expect(proposeServices(units).map(({ settings }) => settings)).toEqual([
      { systemd: ['wiki.service'], paused: ['wiki-worker.service'], on: 'server' },
      { systemd: ['blog.service'], on: 'server' },
    ]);
  });

  it('proposes the servers of a host that runs nothing else', () => {
    const servers = proposeServices(UNITS.filter(({ name }) => !name.startsWith('billing')));
    expect(servers.map(({ name }) => name)).toEqual(['nginx', 'postgresql']);
  });
});

describe('what a service refers to', () => {
  it('reads an environment file as systemd does', () => {
    const text = `# A=0\nA=x#y $z \nB='it"s\\'\nC="two\nlines \\"\\n"\nD=one\\\nline\n`;
    expect(parseEnvironmentFile(text)).toEqual({ A: 'x#y $z', B: 'it"s\\', C: 'two\nlines "\\n', D: 'oneline' });
  });

  it('finds a file behind hundreds of redirects', () => {
    const redirects = Array.from({ length: 300 }, (_, index) => `rewrite /old${index} /new${index};`).join('\n');
    expect(pathsIn(`${redirects}\nssl_certificate_key /etc/a/key.pem;`).at(-1)).toBe('/etc/a/key.pem');
  });

  it('finds paths, but not in comments or URLs', () => {
    const text =
      '# /old\nkey = "/etc/a/key.pem";\ninclude /etc/a/conf.d/*.conf;\nurl = https://example.com/b\ndb=sqlite:////srv/a/a.db';
    expect(pathsIn(text)).toEqual(['/etc/a/key.pem', '/etc/a/conf.d', '/srv/a/a.db']);
  });

  it.each<[string, Use, Partial<HostEntry>, string | null]>([
    ['/usr/local/bin/app', 'program', {}, 'program /usr/local/bin/app'],
    ['/opt/app/venv/bin/gunicorn', 'program', {}, 'program /opt/app'],
    ['/srv/app/server.js', 'argument', {}, 'program /srv/app'],
    ['/srv/app/app.sqlite3', 'mention', {}, 'data /srv/app'],
    ['/mnt/media', 'mention', { kind: 'folder', uid: 1500 }, 'data /mnt/media'],
    ['/srv/templates', 'mention', { kind: 'folder' }, 'doubtful /srv/templates'],
    ['/opt/app/team', 'mention', { kind: 'folder', gid: 50, mode: 0o2770 }, 'data /opt/app/team'],
    ['/srv/lists/customers.csv', 'argument', { size: 9e6 }, 'doubtful /srv/lists'],
    ['/usr/local/lib/app', 'mention', { kind: 'folder' }, 'program /usr/local/lib/app'],
    ['/etc/app', 'mention', { kind: 'folder', uid: 1500 }, 'config /etc/app'],
    ['/var/log/app/out.txt', 'written', {}, 'folder /var/log/app'],
    ['/etc/shadow', 'mention', {}, null],
    ['/etc/cron.d/app', 'config', {}, null],
    ['/var/lib', 'writable', { kind: 'folder' }, null],
  ])('classifies %s', (path, use, more, expected) => {
    const entry: HostEntry = { path, kind: 'file', uid: 0, gid: 0, mode: 0o755, size: 1, modifiedMs: 0, ...more };
    const found = classifyPath(entry, use, false, { uid: 1500, gids: [1500], cwd: null });
    expect(found && `${found.as} ${found.path}`).toBe(expected);
  });

  it('lists listening sockets, without those of UDP clients', () => {
    const output =
      'tcp 1 0100007F:1538\ntcp 2 00000000000000000000000001000000:01BB\nudp 3 00000000:C001\nunix 4 /run/a.sock';
    expect([...parseListeners(output).values()]).toMatchObject([
      { address: '127.0.0.1', port: 5432 },
      { address: '::1', port: 443 },
      '/run/a.sock',
    ]);
  });

  it.each([
    [
      'nginx',
      'conf.d/a.conf:upstream app { server localhost:8080; }\nsites-enabled/a:  proxy_pass http://app;',
      ['conf.d/a.conf', 'sites-enabled/a'],
    ],
    ['apache2', 'sites-enabled/a.conf:  ProxyPass / http://192.0.2.1:8080/', ['sites-enabled/a.conf']],
    ['caddy', 'Caddyfile:  reverse_proxy :8080', ['Caddyfile']],
    [
      'nginx',
      'conf.d/a.conf:  # proxy_pass http://127.0.0.1:8080;\nconf.d/a.conf:  proxy_pass http://192.0.2.7:8080;',
      [],
    ],
  ])('finds the files of %s that forward to the service', (proxy, lines, own) => {
    const sites = findSites(lines.replace(/^/gmu, `/etc/${proxy}/`), parseListen('[::]:8080 (Stream)'), ['192.0.2.1']);
    expect(sites.own).toEqual(own.map((path) => `/etc/${proxy}/${path}`));
  });

  it('reports a rotated secret that the process does not have, and credentials that are bound to the host', () => {
    const service: Service = {
      ...BILLING,
      role: 'application',
      isScheduled: false,
      settings: new Properties('NeedDaemonReload=no'),
      commands: [],
      writtenFiles: [],
      endpoints: [],
      gaps: [],
      directives: parseDirectives(
        '[Service]\nLoadCredentialEncrypted=\\\n  key:/etc/key.cred\nRootImage=/a\nRootImage=\n',
      ),
      process: { program: '/bin/a', isReplaced: false, libraries: [], environment: { APP_KEY: 'made-up-old' } },
    };
    const gaps = gapsOfUnit(service, { APP_KEY: 'made-up-new' }, []);
    expect(gaps.map(({ prerequisite, severity }) => `${prerequisite} ${severity}`)).toEqual(['keys warn', 'keys fail']);
    expect(JSON.stringify(gaps)).not.toContain('made-up');
  });
});

describe('packages', () => {
  it('requires what the services run, and only mentions what else was installed', () => {
    const used = {
      programs: new Set(['bash', 'postgresql-15']),
      libraries: new Set(['libc6', 'libssl3']),
      optional: new Set(['perl']),
    };
    expect(listPackages(fixture('packages.txt'), used)).toMatchObject({
      packages: [{ name: 'postgresql-15', version: '15.18-0+deb12u1' }],
      other_packages: ['git'],
    });
  });

  it.each([
    ['nodejs', '18.19.0+dfsg-6', '20.19.2+dfsg-1', 1],
    ['nginx', '1.22.1-9', '1.26.3-3', 0],
    ['mariadb-server', '1:10.5.23-0', '1:10.11.6-0', 1],
    ['postgresql-common', '248', '278', 0],
  ])('compares the major versions of %s', (name, version, found, count) => {
    expect(comparePackages([{ name, version }], [[name, found]]).different).toHaveLength(count);
  });
});
