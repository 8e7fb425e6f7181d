/** Fills the shop with uploads and rows, and tells whether another host has the same. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../host.ts';
import { inService } from './project.ts';

export const MB = 1e6;
const VOLUME = '/var/lib/docker/volumes/shop_uploads';
export const UPLOADS = `${VOLUME}/_data`;

const psql = (host: Host): string => `${inService(host, 'shop', 'db')} psql -U shop -Atq -c`;

/** Returns a script that fills the current folder with incompressible files. One of them has half of the bytes. */
export function writeUploads(megabytes: number): string {
  const noise = `head -c ${(megabytes * MB) / 2} /dev/urandom`;
  return `mkdir clips; ${noise} | split -b ${MB} -a 5 -d --additional-suffix=.bin - clips/; ${noise} >film.bin`;
}

export async function fillShop(host: Host, { filesMb, databaseMb }: { filesMb: number; databaseMb: number }) {
  const rows = `SELECT id, repeat(md5(id::text), 31) AS note FROM generate_series(1, ${databaseMb * 1000}) id`;
  await Promise.all([
    host.run(`cd ${UPLOADS}; ${writeUploads(filesMb)}; chown -R --reference=invoice.txt clips film.bin`),
    host.run(`${psql(host)} 'CREATE TABLE visits AS ${rows}; ALTER TABLE visits ADD PRIMARY KEY (id); ANALYZE'`),
  ]);
}

export function checksumsOf(host: Host): Promise<string[]> {
  return Promise.all([
    host.run(`cd ${UPLOADS}; find . -type f -exec openssl sha256 -r {} + | sort | sha256sum`),
    host.run(`cd ${UPLOADS}; find . -printf '%p %y %U %m\\n' | sort | sha256sum`),
    host.run(`${psql(host)} 'COPY (SELECT * FROM visits ORDER BY id) TO STDOUT' | openssl sha256`),
  ]);
}

/** Waits until a restore has staged that many bytes of uploads, or has ended. */
export async function untilStaged(host: Host, bytes: number, restore: Promise<unknown>): Promise<void> {
  const ended = Promise.allSettled([restore]).then(() => true);
  const staged = `du -sbc ${VOLUME}/*.blackstart-* 2>/dev/null | tail -n 1 | cut -f 1 || true`;
  // The host polls for a while itself, because entering it costs far more than a look.
  const watch = `for _ in {1..20}; do size=$(${staged}); ((size < ${Math.ceil(bytes)})) || break; sleep 0.15; done; echo "$size"`;
  while (Number(await host.run(watch)) < bytes) if (await Promise.race([ended, delay(0, false)])) return;
}
