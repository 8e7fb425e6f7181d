/** What the customers, the cron jobs and the administrator of a busy shop do to its data. */
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { iso } from '../../../../electron/contract/wording.ts';
import type { MeasuredShop } from '../../../support/measured-shop.ts';

const OLD_SCAN = new Date('2019-05-05');

export class ShopActivity {
  readonly #shop: MeasuredShop;
  readonly #seed: number;
  readonly #uploads: string[] = [];
  #draws = 0;

  constructor(shop: MeasuredShop, seed: number) {
    this.#shop = shop;
    this.#seed = seed;
  }

  /** Returns a number from 0 up to, but not including, the limit. */
  random(limit: number): number {
    this.#draws += 1;
    return hash('sha256', `${this.#seed} ${this.#draws}`, 'buffer').readUInt32LE() % limit;
  }

  install(): void {
    for (const name of [
      'manuals/kettle.txt',
      'manuals/toaster.txt',
      'theme/app-1.css',
      'theme/logo.txt',
      'log/access.log',
    ])
      this.#write(name);
    this.#shop.sql(`CREATE TABLE products AS SELECT generate_series(1, 60) AS id, 0 AS stock;
      CREATE TABLE coupons AS SELECT generate_series(1, 25) AS code;
      CREATE TABLE wishes AS SELECT generate_series(1, 40) AS product;
      CREATE TABLE orders (id serial PRIMARY KEY, total int, created_at timestamptz);
      CREATE TABLE outbox (id serial PRIMARY KEY, created_at timestamptz);
      CREATE TABLE carts (token uuid PRIMARY KEY DEFAULT gen_random_uuid(), created_at timestamptz);
      CREATE TABLE rankings (product int);`);
  }

  /** @param load The most uploads. Everything else is in proportion. */
  trade(time: number, load: number): void {
    this.changeFiles(time, load);
    const now = `timestamptz '${iso(time)}'`;
    const rows = (most: number): string => `SELECT ${now} FROM generate_series(1, ${this.random(most)})`;
    this.#shop.sql(`INSERT INTO orders (created_at) ${rows(load * 10)};
      DELETE FROM orders WHERE id = ${this.random(300)};
      UPDATE products SET stock = stock + 1 WHERE id % 3 = ${this.random(3)};
      DELETE FROM outbox WHERE ${this.random(3)} > 0; INSERT INTO outbox (created_at) ${rows(this.random(2) * 200 + 1)};
      DELETE FROM carts WHERE created_at < ${now} - interval '2 hours'; INSERT INTO carts (created_at) ${rows(load * 10)};
      TRUNCATE rankings; INSERT INTO rankings SELECT generate_series(1, ${1 + this.random(60)});
      ${this.random(5) === 0 ? 'VACUUM ANALYZE orders, outbox, carts; CHECKPOINT;' : ''}`);
  }

  changeFiles(time: number, load: number): void {
    for (let left = 1 + this.random(load); left > 0; left -= 1) {
      const path = this.#write(`uploads/${iso(time).slice(0, 10)}/${this.#draws}.bin`);
      // A sync client keeps the time of the original.
      if (this.random(8) === 0) utimesSync(path, OLD_SCAN, OLD_SCAN);
      this.#uploads.push(path);
    }
    for (const path of this.#takeUploads(load / 2)) rmSync(path);
    for (const path of this.#takeUploads(2)) renameSync(path, this.#write(`trash/${this.#draws}.bin`));
    renameSync(this.#write('sitemap.new'), join(this.#shop.site, 'sitemap'));
    appendFileSync(join(this.#shop.site, 'log/access.log'), `${iso(time)} GET /\n`.repeat(load));
  }

  rotateLogs(): void {
    this.#shop.run(`cd log
      for n in 3 2; do [ ! -e access.log.$n.gz ] || mv access.log.$n.gz access.log.$((n + 1)).gz; done
      if [ -e access.log.1 ]; then mv access.log.1 access.log.2; gzip access.log.2; fi
      mv access.log access.log.1; : >access.log`);
  }

  migrate(): void {
    this.#shop
      .sql(`ALTER TABLE wishes RENAME TO favourites; DROP TABLE coupons; ALTER TABLE orders ALTER total TYPE bigint;
      CREATE TABLE invoices AS SELECT id, created_at FROM orders;`);
  }

  upgrade(): void {
    this.#shop.run('rm -r theme trash; mv manuals guides; chmod -R g+w .');
    // A package has the times of its build.
    for (const name of ['theme/app-2.css', 'theme/logo.txt']) utimesSync(this.#write(name), OLD_SCAN, OLD_SCAN);
  }

  #takeUploads(limit: number): string[] {
    return this.#uploads.splice(this.random(this.#uploads.length + 1), this.random(limit));
  }

  #write(name: string): string {
    const path = join(this.#shop.site, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${name}\n`.repeat(1 + this.random(90)));
    return path;
  }
}
