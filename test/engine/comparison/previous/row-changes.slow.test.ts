/** Tests which changes to old rows raise an alarm, and which are normal. */
import { createHmac } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withoutDigests } from '../../../../electron/engine/comparison/previous/counts.ts';
import { toCanonical } from '../../../../electron/engine/comparison/previous/rows/digest-rows.ts';
import { SQLITE_HASH } from '../../../../electron/engine/databases/sqlite/file/sqlite-rows.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { numbers, openShop } from '../../../support/shop-nights.ts';

const products = (count: number, id = 'id INTEGER PRIMARY KEY'): string => `
  CREATE TABLE products (${id}, name TEXT, price REAL, notes TEXT, stock INT, created_at DATETIME);
  INSERT INTO products SELECT i, 'Lantern no. ' || i, 1.5 * i, 'As new, ' || i, 9, datetime('2025-01-01', i || ' minutes') FROM ${numbers(count)};`;
const ATTACK = 'UPDATE products SET price = 0.01';
const RAISE = 'UPDATE products SET price = price + 1';
const ALARM = 'ransomware: products: 50 of 50 old rows changed (usually 2 %). Column: price.';
const alarmIn = (column: string) => [expect.stringMatching(`^ransomware: products: .* Column: ${column}\\.$`)];

/** Returns a shop with five clean backups. */
async function knownShop(schema = products(50)) {
  const shop = openShop(schema);
  for (let night = 1; night <= 5; night += 1)
    expect(await shop.night(`${RAISE} WHERE rowid = ${night}; UPDATE products SET stock = chance(90)`)).toEqual([]);
  return shop;
}

describe('a busy shop', () => {
  const SCHEMA = `
    CREATE TABLE products (id INTEGER PRIMARY KEY, sku TEXT, title TEXT, price REAL, sale_price REAL, stock INT, popularity REAL, search_text TEXT, updated_at DATETIME);
    CREATE TABLE customers (id INTEGER PRIMARY KEY, email TEXT, city TEXT, points INT, last_seen DATETIME, fax TEXT);
    CREATE TABLE orders (id INTEGER PRIMARY KEY, customer_id INT, total INT, status TEXT, shipped_at DATETIME, created_at DATETIME);
    CREATE TABLE order_lines (order_id INT, product_id INT, quantity INT);
    CREATE TABLE page_events (at DATETIME, page TEXT);
    CREATE TABLE rates (currency TEXT PRIMARY KEY, rate REAL);
    CREATE TABLE sessions (token TEXT PRIMARY KEY);
    INSERT INTO products SELECT i, 'S-' || i, 'Lantern ' || i, 5 + chance(9000) / 100.0, NULL, 50, 1, 'lantern ' || i, '2026-01-01' FROM ${numbers(400)};
    INSERT INTO customers SELECT i, 'c' || i || '@example.org', 'City ' || chance(40), 1, '2026-01-01', 'Fax ' || i FROM ${numbers(1500)};
    INSERT INTO rates SELECT 'C' || i, 1.5 FROM ${numbers(6)};`;
  const trade = (night: number): string => {
    const today = `datetime('2026-03-01', '${night} days')`;
    return `
      UPDATE orders SET status = 'delivered' WHERE status = 'shipped';
      UPDATE orders SET status = 'shipped', shipped_at = ${today} WHERE status = 'paid';
      UPDATE orders SET total = total - 1 WHERE chance(50) = 0;
      INSERT INTO orders (customer_id, total, status, created_at) SELECT 1 + chance(1500), 9 + chance(900), 'paid', datetime(${today}, i || ' minutes') FROM ${numbers(night === 19 ? 900 : 150)};
      INSERT INTO order_lines SELECT id, 1 + chance(400), 1 + chance(3) FROM orders, ${numbers(2)} WHERE status = 'paid';
      INSERT INTO customers (email, city, points) SELECT 'n${night}-' || i || '@example.org', 'City ' || chance(40), 1 FROM ${numbers(20)};
      DELETE FROM customers WHERE chance(300) = 0;
      UPDATE customers SET last_seen = ${today}, points = points + (chance(8) = 0);
      UPDATE products SET stock = chance(200), updated_at = ${today}, popularity = 1 + chance(9999), price = price + (chance(40) = 0);
      UPDATE rates SET rate = 1 + chance(999) / 1000.0;
      INSERT INTO page_events SELECT datetime(${today}, i || ' seconds'), '/p/' || chance(400) FROM ${numbers(500)};
      DELETE FROM page_events WHERE at < datetime(${today}, '-1 days');
      DELETE FROM sessions; INSERT INTO sessions SELECT '${night}-' || i FROM ${numbers(200)};`;
  };
  const EVENTS: Record<number, string> = {
    8: `ALTER TABLE customers ADD tier TEXT DEFAULT 'unknown'; ALTER TABLE customers DROP fax;
      CREATE TABLE next (created_at TIMESTAMP, status VARCHAR(20), total NUMERIC, id INTEGER PRIMARY KEY, shipped_at TIMESTAMP, customer_id BIGINT);
      INSERT INTO next SELECT replace(created_at, ' ', 'T') || '.000Z', status, total, id, shipped_at, customer_id FROM orders;
      DROP TABLE orders; ALTER TABLE next RENAME TO orders`,
    10: `UPDATE customers SET tier = 'Tier ' || chance(3)`,
    14: `UPDATE products SET search_text = upper(search_text);
      CREATE TABLE next AS SELECT * FROM order_lines ORDER BY chance(9999); DROP TABLE order_lines; ALTER TABLE next RENAME TO order_lines;
      REINDEX; VACUUM`,
    19: 'UPDATE products SET sale_price = price, price = price * 0.8 WHERE id % 4 = 0',
    22: 'UPDATE products SET price = sale_price, sale_price = NULL WHERE id % 4 = 0',
  };

  it.each(isLongRun ? [1, 2] : [1])(
    'raises no alarm in thirty nights, then notices an attack (seed %i)',
    async (seed) => {
      const shop = openShop(SCHEMA, seed);
      for (let night = 1; night <= 30; night += 1) {
        const changes = await shop.night(`${trade(night)}${EVENTS[night] ?? ''}`);
        // The first comparison cannot know yet that the popularity is recomputed daily.
        expect([night, changes]).toEqual([
          night,
          night === 2 ? [expect.stringMatching(/^changed: .*popularity/u)] : [],
        ]);
      }
      expect(await shop.night(`${trade(31)}${ATTACK}`)).toEqual(alarmIn('price'));
      expect(await shop.night(trade(32))).toEqual(alarmIn('price'));
      expect(readdirSync(join(shop.dataDir, 'counts', 'rows'))).toHaveLength(shop.store.copiesOf('shop').length);
    },
  );
});

describe('an attack', () => {
  it('raises an alarm on the first night, and for as long as it is not accepted', async () => {
    const shop = await knownShop();
    expect(await shop.night(ATTACK)).toEqual([ALARM]);
    expect(shop.test(await shop.backUp())?.before?.name).toBe('night-5');
    const repriced = await knownShop();
    expect(await repriced.night(RAISE)).toEqual([ALARM]);
    expect(await repriced.night('', 90)).toEqual([ALARM]);
  });

  it('needs only one earlier backup if all values became equal', async () => {
    const shop = openShop(products(50));
    await shop.night();
    expect(await shop.night(ATTACK)).toEqual(alarmIn('price'));
  });

  it.each([
    [50, 'id INTEGER PRIMARY KEY', 'notes'],
    [5000, 'id INTEGER PRIMARY KEY', 'name'],
    [5000, 'id INTEGER PRIMARY KEY', 'stock'],
    [5000, 'shelf INT', 'name'],
    [5000, 'shelf INT', 'price'],
    [6, 'id INTEGER PRIMARY KEY', 'notes'],
  ])('that encrypts a column is named (%i rows, %s, %s)', async (count, id, column) => {
    const shop = await knownShop(products(count, id));
    expect(await shop.night(`UPDATE products SET ${column} = randomblob(24)`)).toEqual(alarmIn(column));
  });

  it.each(['WHERE id % 10 > 0', ''])('that deletes rows raises an alarm (%s)', async (where) => {
    const shop = await knownShop();
    expect((await shop.night(`DELETE FROM products ${where}`))[0]).toMatch(/^ransomware: .* of 50 old rows vanished/u);
  });

  it('is found when an older backup is tested later, and an untested jump does not become the reference backup', async () => {
    const shop = openShop(products(50));
    const clean = [await shop.backUp(), await shop.backUp(), await shop.backUp()];
    const raised = await shop.backUp(RAISE);
    expect(shop.test(raised)).toBeNull();
    for (const copy of clean.toReversed()) expect(shop.test(copy)).toBeNull();
    expect(await shop.night(RAISE)).toEqual(alarmIn('price'));
    expect(shop.test(raised)?.changes).toMatchObject([{ kind: 'ransomware' }]);
  });
});

describe('a legitimate change', () => {
  it('to every row is cleared once accepted, and becomes the reference backup only if it recurs', async () => {
    const shop = await knownShop();
    for (let time = 0; time < 3; time += 1) {
      expect(await shop.night(RAISE)).toEqual(alarmIn('price'));
      shop.acceptLatest();
      expect(await shop.night()).toEqual([]);
    }
    expect(await shop.night(RAISE)).toEqual([]);
    expect(await shop.night(ATTACK)).toEqual(alarmIn('price'));
  });

  it.each([
    ['renumbered IDs', 5000, 'UPDATE products SET id = -id; UPDATE products SET id = 5001 + id', []],
    ['new IDs', 50, 'UPDATE products SET id = id + 1000', []],
    ['a tiny table', 4, ATTACK, []],
    ['a small table', 8, RAISE, []],
    ['fast growth', 100, `INSERT INTO products (name) SELECT 'New ' || i FROM ${numbers(900)}`, []],
    ['the first run of a retention policy', 5000, 'DELETE FROM products WHERE id < 4000', ['fewer']],
    ['half of the prices', 50, `${RAISE} WHERE id % 2 = 0`, ['changed']],
    [
      'prices converted to cents',
      50,
      'ALTER TABLE products ADD cents INT; UPDATE products SET cents = price * 100; ALTER TABLE products DROP price; ALTER TABLE products RENAME cents TO price',
      ['changed'],
    ],
  ])('raises no alarm: %s', async (_name, count, sql, kinds) => {
    const shop = await knownShop(products(count));
    expect((await shop.night(sql)).map((change) => change.split(':')[0])).toEqual(kinds);
  });

  it('that resets a flag in most rows is only a warning', async () => {
    const shop = await knownShop(
      `${products(50)} ALTER TABLE products ADD is_new BOOLEAN; UPDATE products SET is_new = id > 5`,
    );
    expect(await shop.night('UPDATE products SET is_new = 0')).toEqual([expect.stringMatching(/^changed: .*is_new/u)]);
  });

  it('accumulates over a gap between tests', async () => {
    const shop = openShop(products(100));
    for (let night = 0; night < 5; night += 1) await shop.night(`${RAISE} WHERE id % 10 = ${night}`);
    expect(await shop.night(`${RAISE} WHERE id % 10 < 8`, 14)).toEqual([]);
  });

  it.each([
    ['12.50', '12.5'],
    ['0.10000000000000001', '0.1'],
    ['1e+20', '1.0e+20'],
    ['true', '1'],
    ['2026-03-01 02:00:00+00', '2026-03-01T02:00:00.000000'],
    ['2026-03-01', '2026-03-01 00:00:00'],
    ['{"b": 1, "a": [2]}', '{"a":[2],"b":1}'],
  ])('of the text output from %s to %s keeps the digest', (before, now) => {
    expect(toCanonical(before, '')).toBe(toCanonical(now, ''));
  });
});

describe('digests', () => {
  it('are small, and neither rows nor the key are stored or sent with them', async () => {
    const shop = await knownShop(products(5000));
    expect(JSON.stringify((await shop.backUp()).counts).length).toBeLessThan(12_000);
    expect(filesWith(shop.dataDir, 'Lantern')).toEqual([]);
    const key = shop.store.key();
    for (const secret of [key, createHmac('sha256', key).update('row digest').digest()])
      expect(shop.queries.join()).not.toContain(secret.toString('hex', 0, 4));
  });

  it('that an earlier version did not store are not compared, and the backup keeps its ID', async () => {
    const shop = openShop(products(50));
    const first = await shop.backUp();
    const released = { ...first, counts: withoutDigests(first.counts) };
    shop.test(released);
    expect(shop.test(await shop.backUp(ATTACK))).toMatchObject({ changes: [], rows_not_compared: ['products'] });
    expect(shop.store.idOf('shop', first, 1)).toBe(shop.store.idOf('shop', released, 1));
  });

  it('that fail for one table are reported, and the other tables are still compared', async () => {
    const shop = await knownShop(`${products(50)} CREATE TABLE parts AS SELECT 'odd' || i AS id FROM ${numbers(20)}`);
    shop.replaceHash((text) => {
      if (String(text).includes('odd')) throw new Error('unreadable');
      return SQLITE_HASH.compute(text);
    });
    expect(shop.test(await shop.backUp(ATTACK))).toMatchObject({
      changes: [{ kind: 'ransomware' }],
      rows_not_compared: ['parts'],
    });
  });

  it('of an incomplete restore do not count missing rows', async () => {
    const shop = await knownShop();
    expect(shop.test(await shop.backUp('DELETE FROM products'), false)?.changes).toMatchObject([{ kind: 'fewer' }]);
  });
});
