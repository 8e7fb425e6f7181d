/** A running PostgreSQL server with a base backup and a WAL archive, whose table `orders` is dropped by mistake. */
import { ArchivingServer } from './archiving-server.ts';
import { RestoreBench } from './restore-step.ts';

export class ShopWithOrders {
  readonly server = new ArchivingServer();
  /** Its runbook `whole` restores the database in place. */
  readonly bench = new RestoreBench();

  sql(...texts: string[]): string {
    return this.server.sql('shop', ...texts);
  }

  start(): void {
    const { server } = this;
    server.run('mkdir', 'wal');
    server.serve(`cp %p ${server.at('wal')}/%f`, () => {
      server.sql('postgres', 'CREATE DATABASE shop STRATEGY file_copy');
      this.sql(`CREATE TABLE customers (id int PRIMARY KEY); INSERT INTO customers VALUES (1), (2);
        CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers); INSERT INTO orders VALUES (1, 1), (2, NULL);
        CREATE TABLE "Line items" ("order" int CONSTRAINT of_order REFERENCES orders ON DELETE CASCADE)`);
      server.run('pg_basebackup', '-c', 'fast', '-N', '-D', 'base', '-Ft', '-Z1', '-Xnone');
    });
    server.run('pg_ctl', '-D', 'live', '-w', '-l', 'log', 'start');
    const database = { at: server.at('base'), wal: server.at('wal') };
    const db = { postgres: 'shop', host: server.home, user: 'postgres' };
    this.bench.write({ backups: { database }, places: { db } }, [{ backup: 'database', on: 'db' }]);
  }

  /** Returns a time before the drop. Each table gets rows after that time. */
  dropOrders(): string {
    const time = this.server.mark();
    this.server.mark();
    this.sql(
      'INSERT INTO customers VALUES (3)',
      'INSERT INTO orders VALUES (3, 3)',
      'INSERT INTO "Line items" VALUES (1), (3)',
    );
    this.sql('DROP TABLE orders CASCADE');
    const segment = this.sql('SELECT pg_walfile_name(pg_switch_wal())');
    this.server.run('sh', '-c', 'until [ -e "live/pg_wal/archive_status/$0.done" ]; do sleep 0.1; done', segment);
    return time;
  }

  remove(): void {
    this.server.run('pg_ctl', '-D', 'live', '-m', 'immediate', 'stop');
    this.server.remove();
    this.bench.cli.remove();
  }
}
