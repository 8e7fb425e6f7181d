/** Tests which names of its own database a definition loses. */
import { expect, it } from 'vitest';
import { namesInText, withoutOwnDatabase } from '../../../../electron/engine/databases/mysql/own-database.ts';

const TRIGGER = 'CREATE TRIGGER t AFTER INSERT ON a FOR EACH ROW';

const rewrite = (sql: string, name: string | null, isRenamed = true): string =>
  withoutOwnDatabase(Buffer.from(sql), { name, isRenamed }).toString();

it.each([
  ['shop', 'INSERT INTO `shop`.`log` VALUES (shop.f(new.id))', 'INSERT INTO `log` VALUES (f(new.id))'],
  ['läden', 'INSERT INTO\nläden.log SELECT id FROM archive.log', 'INSERT INTO\nlog SELECT id FROM archive.log'],
  ['shop', 'UPDATE shop.shop SET shop.n = 1 WHERE shop.shop.id', 'UPDATE shop SET shop.n = 1 WHERE shop.id'],
  ['shop', "-- it's shop.log\nDELETE FROM shop.log", "-- it's shop.log\nDELETE FROM log"],
  ['shop', "SET @shop.n = 'shop.log'", "SET @shop.n = 'shop.log'"],
  ['old', 'INSERT INTO old.log VALUES (old.id)', 'INSERT INTO log VALUES (old.id)'],
])('in %s, rewrites %j', (name, code, expected) => {
  expect(rewrite(`${TRIGGER} ${code}`, name)).toBe(`${TRIGGER} ${expected}`);
});

it("keeps a trigger's code under the same name, and takes the name from its table if the dump has none", () => {
  const sql = 'CREATE TRIGGER shop.t AFTER INSERT ON shop.a FOR EACH ROW DELETE FROM shop.log';
  expect(rewrite(sql, 'shop', false)).toBe(`${TRIGGER} DELETE FROM shop.log`);
  expect(rewrite(sql, null)).toBe(`${TRIGGER} DELETE FROM log`);
});

it('keeps the columns of a table that is named like its database', () => {
  const view = 'CREATE VIEW `v` AS select `users`.`id` from `users` join `teams` on(`users`.`id` = `teams`.`id`)';
  expect(rewrite(view, 'users')).toBe(view);
});

it.each([
  ["PREPARE s FROM 'DELETE FROM shop.log'", true],
  ["SET @mail = 'help@shop.example'", false],
])('finds the name in the text of %j: %s', (code, isFound) => {
  expect(namesInText(Buffer.from(`${TRIGGER} ${code}`), 'shop')).toBe(isFound);
});
