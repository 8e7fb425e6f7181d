// @needs root
/**
 * conda-forge has no MariaDB server, Borg or pgBackRest, so the Debian 13 versions create the backups in a clean root,
 * and Blackstart tests them there.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RestoreTest } from '../../../../electron/contract/restore-test.ts';
import { ensureBuilt } from '../../../../scripts/build.mjs';
import { ROOT } from '../../../../scripts/places.mjs';
import { ensureSystemPackages } from '../../../../scripts/system-packages.mjs';
import { canMakeRoots, type CleanRoot, installWithApt, makeCleanRoot } from '../../../install/clean-root.ts';
import { rowsOf } from '../../../support/prove.ts';

const MAKE_BACKUPS = String.raw`
  export PATH=/usr/lib/postgresql/17/bin:$PATH PGHOST=$PWD PGDATABASE=postgres
  printf '%s\n' '[global]' "repo1-path=$PWD/backrest" repo1-bundle=y repo1-block=y compress-type=zst repo1-retention-full=2 start-fast=y \
    log-level-file=off "lock-path=$PWD/lock" '[shop]' "pg1-path=$PWD/pg" "pg1-socket-path=$PWD" pg1-user=kim > backrest.conf
  backrest="pgbackrest --config=$PWD/backrest.conf --stanza=shop"
  initdb -N -A trust pg; pg_ctl -D pg -l pg.log -o "-h '' -k $PWD -F -c archive_mode=on -c archive_command='$backrest archive-push %p'" start
  trap 'pg_ctl -D pg -m immediate stop; kill -9 $!' EXIT
  createdb shop; psql shop -c 'CREATE TABLE orders AS SELECT n, md5(n::text) FROM generate_series(1, 2000) n'
  $backrest stanza-create; $backrest --type=full backup
  psql shop -c 'INSERT INTO orders SELECT n, md5(n::text) FROM generate_series(2001, 3000) n'; $backrest --type=incr backup
  pg_dump -Fc -Zlz4 shop > redirected.dump; pg_dump -Fc -Zzstd shop >> appended.dump; pg_basebackup -c fast -Ft -Z zstd -D base

  mariadb-install-db --no-defaults --datadir=$PWD/my --skip-test-db --auth-root-authentication-method=normal > /dev/null
  mariadbd --no-defaults --datadir=$PWD/my --socket=$PWD/my.sock --skip-networking 2> my.log &
  until grep -q 'ready for connections' my.log; do kill -0 $!; sleep 0.1; done
  mariadb -S my.sock -u root -e 'CREATE DATABASE shop; USE shop; CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT uuid_v7(), token text, v vector(2) NOT NULL, VECTOR INDEX (v));
    INSERT INTO orders (token, v) SELECT md5(seq), vec_fromtext(concat("[1,", seq, "]")) FROM seq_1_to_3000; CREATE VIEW tokens AS SELECT token FROM orders'
  mariadb-dump -S my.sock -u root --single-transaction --routines shop > maria.sql; mariadb-dump -S my.sock -u root --all-databases | gzip > maria-all.sql.gz

  mkdir files; for n in $(seq 3); do seq $((n * 9000)) > files/$n.txt; done
  borg init -e none borg; borg create -C zstd borg::monday files`;

const Answer = z.object({ proofs: z.tuple([RestoreTest]) });

describe.runIf(canMakeRoots)('the programs of Debian 13', () => {
  let root: CleanRoot;
  const prove = (name: string): RestoreTest => {
    const { stdout } = root.run(`/opt/node /opt/build/engine/blackstart.mjs prove ${name} --json --data-dir data`);
    return Answer.parse(JSON.parse(stdout)).proofs[0];
  };

  beforeAll(async () => {
    ensureSystemPackages(['debootstrap', 'iproute2']);
    await ensureBuilt(['engine']);
    root = makeCleanRoot('trixie');
    mkdirSync(root.path('/etc/postgresql-common'));
    writeFileSync(root.path('/etc/postgresql-common/createcluster.conf'), 'create_main_cluster = false\n');
    installWithApt(root, '-o Dpkg::Options::=--force-confold postgresql-17 pgbackrest borgbackup lz4 zstd');
    installWithApt(root, 'mariadb-server-core mariadb-client libatomic1');
    const parts = ['build', 'node_modules', 'runbooks', 'package.json'].map((name) => join(ROOT, name));
    execFileSync('cp', ['-a', ...parts, root.path('/opt')]);
    execFileSync('cp', [process.execPath, root.path('/opt/node')]);
    root.must('chmod 755 / && chmod -R a+rX /opt', { asRoot: true });
    root.must(MAKE_BACKUPS);
    return () => root.remove();
  }, 1_200_000);

  it.each([
    ['redirected.dump', 3000, 'redirected.dump'],
    ['appended.dump', 3000, 'appended.dump'],
    ['base', 3000, 'base/base.tar.zst'],
    ['backrest', 3000, 'backrest/backup/shop/*F/bundle/*'],
    ['maria.sql', 3000, 'maria.sql'],
    ['maria-all.sql.gz', 3000, 'maria-all.sql.gz'],
    ['borg', 3, 'borg/data/*/*'],
  ])('write %s, which is verified, and fails when it is truncated', (name, count, files) => {
    const proof = prove(name);
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(Object.values(rowsOf(proof))).toEqual([count]);
    root.must(`file=$(ls -S ${files} | head -1); truncate -s $(($(stat -c %s $file) / 2)) $file`);
    expect(prove(name).outcome).toBe('fail');
  });
});
