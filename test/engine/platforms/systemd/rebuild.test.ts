import { describe, expect, it } from 'vitest';
import type { DatabaseServer } from '../../../../electron/contract/snapshot.ts';
import { pausedUnits, releasedUnits, type Unit } from '../../../../electron/engine/platforms/systemd/rebuild/units.ts';
import type { ConfigFile } from '../../../../electron/engine/snapshots/store/source.ts';
import { withDatabaseSettings } from '../../../../electron/engine/platforms/systemd/rebuild/rebuild-services.ts';

const unit = (name: string, role: Unit['role'], triggers: string[] = []): Unit => ({
  name,
  role,
  triggers,
  is_enabled: true,
  is_packaged: false,
  is_running: true,
  image: null,
  user: '',
  ports: [],
  mounts: [],
  privileges: [],
});

function install(
  server: Pick<DatabaseServer, 'id' | 'engine' | 'port'>,
  texts: Record<string, string | null>,
): Record<string, string> {
  const files = Object.entries(texts).map(([path, text]): ConfigFile => ({
    path,
    kind: text === null ? 'folder' : 'file',
    uid: 0,
    gid: 0,
    mode: 0o644,
    content: Buffer.from(text ?? ''),
  }));
  const rest = { version: null, administrator: '', available_extensions: null, databases: [], accounts: [] };
  const installed = withDatabaseSettings({ database_servers: [{ ...server, ...rest }] }, files).filter(
    ({ kind }) => kind === 'file',
  );
  return Object.fromEntries(
    installed.map(({ path, content }) => [
      path,
      Buffer.from(content)
        .toString()
        .replace(/^#.*\n/u, ''),
    ]),
  );
}

describe('a rebuild of systemd services', () => {
  it('pauses every timer and job, but not the application that a timer restarts', () => {
    const units = [
      unit('app.service', 'application'),
      unit('app-restart.timer', 'job', ['app.service']),
      unit('app-mail.timer', 'job', ['app-mail.service']),
      unit('app-mail.service', 'job'),
      unit('app-worker.service', 'job'),
      unit('app-queue.service', 'job'),
      unit('app-new.service', 'job'),
    ];
    const settings = { systemd: ['app'], on: 'server', paused: ['app-worker'], not_paused: ['app-queue'] };
    expect(pausedUnits(units, settings).map((one) => [one.unit.name, ...one.jobs])).toEqual([
      ['app-restart.timer'],
      ['app-mail.timer', 'app-mail.service'],
      ['app-worker.service'],
      ['app-new.service'],
    ]);
    expect(releasedUnits(units, settings).map(({ name }) => name)).toEqual(['app.service', 'app-queue.service']);
  });

  it("carries over PostgreSQL's port and access rules, and keeps WAL archiving off", () => {
    const folder = '/etc/postgresql/15/main';
    const main =
      "shared_buffers = 64GB\nmax_connections = 100 # default\narchive_mode = on\narchive_command = 'cp %p /wal/#%f'\n";
    const texts = {
      [`${folder}/conf.d/a.conf`]: 'max_connections = 400',
      [`${folder}/pg_hba.conf`]: 'local',
      [`${folder}/postgresql.conf`]: main,
    };
    expect(install({ id: 'postgresql@15-main.service', engine: 'postgres', port: 5433 }, texts)).toEqual({
      [`${folder}/conf.d/a.conf.production`]: 'max_connections = 400',
      [`${folder}/pg_hba.conf`]: 'local',
      [`${folder}/postgresql.conf.production`]: main,
      [`${folder}/blackstart.conf`]:
        "max_connections = 400\narchive_command = 'cp %p /wal/#%f'\nport = 5433\narchive_mode = off\n",
    });
  });

  it("carries over only the server settings from MariaDB's files", () => {
    const folder = '/etc/mysql/mariadb.conf.d';
    const text = '[mysqldump]\nmax_allowed_packet = 1G\n[mysqld]\nsql-mode = ANSI\nlog_bin = /mnt/nas/binlog\n';
    expect(
      install(
        { id: 'mariadb.service', engine: 'mariadb', port: 3306 },
        { [folder]: null, [`${folder}/50-server.cnf`]: text },
      ),
    ).toEqual({
      [`${folder}/50-server.cnf.production`]: text,
      [`${folder}/zz-blackstart.cnf`]: '[mysqld]\nsql_mode = ANSI\nport = 3306\n',
    });
  });
});
