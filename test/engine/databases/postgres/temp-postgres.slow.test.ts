// @needs postgres
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { startTempPostgres } from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { removeLeftoverServerFolders } from '../../../../electron/engine/backups/contents/temp-folder.ts';
import { startSource } from '../../../support/postgres.ts';
import { makeBench, type Bench } from '../../../support/probe.ts';
import type { OpenedContent } from '../../../../electron/engine/backups/core/context.ts';
import { measureBackupDatabase } from '../../../../electron/engine/comparison/databases/measure-backup.ts';

let bench: Bench;
beforeEach(() => {
  bench = makeBench();
});
afterEach(() => bench.remove());

/** Returns the PIDs of the servers running in a folder. Zombies have no command line, so they are not counted. */
function serversIn(folder: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${folder}/`);
      } catch {
        return false;
      }
    })
    .map(Number);
}

const ownFolders = (): string[] => readdirSync(tmpdir()).filter((name) => name.startsWith(`bs-pg-${process.pid}-`));

async function until(holds: () => boolean): Promise<void> {
  const deadline = Date.now() + 20_000;
  while (!holds()) {
    if (Date.now() > deadline) throw new Error('it did not come to hold within 20 s');
    await systemClock().sleep(20);
  }
}

describe('a scratch server', () => {
  it('listens only on a private socket, and cleans up when stopped once or twice', async () => {
    const server = await startTempPostgres(bench.context(), { database: 'lanterns' });
    expect(await server.query("SELECT current_database(), current_setting('listen_addresses'), NULL, 'ä'")).toBe(
      'lanterns\t\t\\N\tä',
    );
    expect(await server.query('SHOW dynamic_shared_memory_type')).toBe('mmap'); // A kill must leave nothing in /dev/shm.
    expect(statSync(server.host).mode & 0o077).toBe(0);
    expect(Buffer.byteLength(join(server.host, '.s.PGSQL.5432'))).toBeLessThan(104);
    await expect(server.query('SELECT no_such_thing')).rejects.toMatchObject({
      name: 'QueryFailed',
      message: expect.stringContaining('no_such_thing'),
    });
    await server.stop();
    await server.stop();
    expect(existsSync(dirname(server.host))).toBe(false);
    expect(serversIn(dirname(server.host))).toEqual([]);
  });

  it('is empty when it is unpacked from a copy of an earlier one', async () => {
    const identifiers: string[] = [];
    for (let round = 0; round < 3; round++) {
      const server = await startTempPostgres(bench.context());
      await server.query('CREATE ROLE lamplighter; CREATE TABLE wicks ()');
      identifiers.push(await server.query('SELECT system_identifier FROM pg_control_system()'));
      await server.stop();
    }
    expect(identifiers[2]).toBe(identifiers[1]);
  });

  it('runs alongside another one', async () => {
    const both = await Promise.all([startTempPostgres(bench.context()), startTempPostgres(bench.context())]);
    expect(await Promise.all(both.map((server) => server.query('SELECT 1')))).toEqual(['1', '1']);
    await Promise.all(both.map((server) => server.stop()));
    expect(ownFolders()).toEqual([]);
  });

  it('is removed if its start is cancelled', async () => {
    const stop = new AbortController();
    const start = startTempPostgres(bench.context({ signal: stop.signal }));
    await until(() => ownFolders().length > 0);
    stop.abort();
    await expect(start).rejects.toThrow();
    expect(ownFolders()).toEqual([]);
  });

  it('does not survive the process that started it, and the next start removes its folder', async () => {
    const child = spawn(
      process.execPath,
      [
        '--disable-warning=ExperimentalWarning',
        fileURLToPath(new URL('../../../fixtures/leave-scratch-postgres.ts', import.meta.url)),
      ],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    );
    onTestFinished(() => void child.kill('SIGKILL'));
    const [line] = await once(child.stdout, 'data');
    const folder = dirname(String(line).trim());
    expect(serversIn(folder).length).toBeGreaterThan(0);
    removeLeftoverServerFolders();
    expect(existsSync(folder)).toBe(true);
    child.kill('SIGKILL');
    await once(child, 'exit');
    removeLeftoverServerFolders();
    expect(existsSync(folder)).toBe(false);
    await until(() => serversIn(folder).length === 0);
  });

  it('does not clean up anything that a running process owns', async () => {
    const server = await startTempPostgres(bench.context());
    removeLeftoverServerFolders();
    expect(await server.query('SELECT 1')).toBe('1');
    await server.stop();
  });
});

describe('a restore', () => {
  it('that is cancelled half-way leaves no server and no folder', async () => {
    const source = await startSource(
      bench,
      'CREATE TABLE t AS SELECT g, md5(g::text) FROM generate_series(1, 50000) g',
    );
    writeFileSync(join(bench.folder, 'a.dump'), source.dump(['-Fc', '-Z1']));
    await source.server.stop();
    const stop = new AbortController();
    const found = bench.probe(
      { kind: 'backup', engine: 'postgres-custom', at: 'a.dump', level: 'restored' },
      { signal: stop.signal, progress: (doing) => (doing.startsWith('restoring') ? stop.abort() : undefined) },
    );
    expect(await found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'cancelled' } });
    expect(ownFolders()).toEqual([]);
    expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
  });

  it('that needs a missing extension does not blame the backup', async () => {
    const source = await startSource(bench, "CREATE EXTENSION hstore; CREATE TABLE t AS SELECT 'a=>1'::hstore AS a");
    writeFileSync(
      join(bench.folder, 'a.sql'),
      source.dump([]).toString().replace('EXISTS hstore', 'EXISTS lantern_fuel'),
    );
    await source.server.stop();
    expect(
      await bench.probe({ kind: 'backup', engine: 'postgres-plain', at: 'a.sql', level: 'restored' }),
    ).toMatchObject({ outcome: 'unknown', evidence: { reason: 'extension-missing', extension: 'lantern_fuel' } });
    // The rehearsal of a whole server has production's own extensions.
    const productionImages = () => [{ engine: 'postgres', version: null }];
    expect(
      await bench.probe(
        { kind: 'backup', engine: 'postgres-plain', at: 'a.sql', level: 'restored' },
        { productionImages },
      ),
    ).toMatchObject({ outcome: 'warn', evidence: { not_loaded: true, if_loaded: 'pass' } });
  });

  it('queries the database that a --create dump creates', async () => {
    const source = await startSource(bench, 'CREATE TABLE t AS SELECT 7 AS seven');
    writeFileSync(join(bench.folder, 'a.sql'), source.dump(['--create']));
    await source.server.stop();
    expect(
      await bench.probe({
        kind: 'backup',
        engine: 'postgres-plain',
        at: 'a.sql',
        level: 'asserted',
        assert: [{ query: 'SELECT seven, current_database() FROM t', stdout: { equals: '7\tampora' } }],
      }),
    ).toMatchObject({ outcome: 'pass' });
  });
});

/** Mounting a small disk requires root, so these tests are skipped for other users. */
describe.skipIf(process.getuid?.() !== 0 || process.platform !== 'linux')('a full disk', () => {
  const onSmallDisk = async (size: string, work: (folder: string) => Promise<void>): Promise<void> => {
    const folder = join(bench.folder, 'small');
    mkdirSync(folder, { mode: 0o755, recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size},mode=0755`, 'tmpfs', folder]);
    try {
      await work(folder);
    } finally {
      execFileSync('umount', ['-l', folder]);
    }
  };

  it.each(['10m', '60m'])("of %s is the laptop's fault, not the backup's", async (size) => {
    const source = await startSource(
      bench,
      'CREATE TABLE t AS SELECT g, repeat(md5(g::text), 20) FROM generate_series(1, 100000) g',
    );
    writeFileSync(join(bench.folder, 'a.dump'), source.dump(['-Fc', '-Z1']));
    await source.server.stop();
    execFileSync('chmod', ['-R', 'a+rx', bench.folder]);
    await onSmallDisk(size, async (scratchDir) => {
      const found = await bench.probe(
        { kind: 'backup', engine: 'postgres-custom', at: 'a.dump', level: 'restored' },
        { scratchDir },
      );
      expect(found).toMatchObject({ outcome: 'warn', evidence: { not_loaded: true, level: 'intact' } });
      expect(found.summary).toContain('read in full but not loaded');
      expect(readdirSync(scratchDir)).toEqual([]);
    });
  });

  it('is never caused by a restore, which reserves space for the audit log', async () => {
    const source = await startSource(
      bench,
      'CREATE TABLE t AS SELECT g, repeat(md5(g::text), 20) FROM generate_series(1, 400000) g',
    );
    writeFileSync(join(bench.folder, 'a.dump'), source.dump(['-Fc', '-Z1']));
    await source.server.stop();
    execFileSync('chmod', ['a+rx', bench.folder]);
    const probe = { kind: 'backup', engine: 'postgres-custom', at: 'a.dump', level: 'restored' } as const;
    await onSmallDisk('400m', async (dataDir) => {
      const measured: unknown[] = [];
      const onOpened = async (opened: OpenedContent): Promise<void> =>
        void measured.push(
          ...(await measureBackupDatabase(opened, { id: 'db', name: 'db' }, { startedMs: 1, endedMs: 1 })),
        );
      const rows = [{ table: 't', min: 400_000 }];
      const found = await bench.probe({ ...probe, rows }, { dataDir, scratchDir: dataDir, onOpened });
      expect(found).toMatchObject({ outcome: 'warn', evidence: { not_loaded: true } });
      expect(measured).toMatchObject([{ tables: [{ name: 't', rows: { min: 400_000, max: 400_000 } }] }]);
      expect(readdirSync(dataDir).filter((name) => name !== 'counts')).toEqual([]);
    });
    await onSmallDisk('200m', async (dataDir) => {
      expect(await bench.probe(probe, { dataDir, scratchDir: dataDir })).toMatchObject({
        outcome: 'unknown',
        summary: expect.stringContaining('at least'),
        evidence: { reason: 'no-space' },
      });
    });
  });

  it('is reported as such while an encrypted SQLite backup is copied', async () => {
    writeFileSync(
      join(bench.folder, 'a.db'),
      Buffer.concat([Buffer.from('SQLite format 3\0'), Buffer.alloc(20_000_000)]),
    );
    await onSmallDisk('5m', async (scratchDir) => {
      expect(
        await bench.probe({ kind: 'backup', engine: 'sqlite', at: 'a.db', level: 'listed' }, { scratchDir }),
      ).toMatchObject({ outcome: 'unknown', evidence: { reason: 'no-space' } });
      expect(readdirSync(scratchDir)).toEqual([]);
    });
  });
});
