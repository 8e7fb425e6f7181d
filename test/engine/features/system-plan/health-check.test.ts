import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { SQLITE } from '../../../../electron/engine/databases/sqlite/file/dialect.ts';
import {
  isInDatabase,
  sampleDatabase,
} from '../../../../electron/engine/features/system-plan/health-check/backup-texts.ts';
import { proposeHealthCheck } from '../../../../electron/engine/features/system-plan/health-check/propose-health-check.ts';
import { proposeOrigins } from '../../../../electron/engine/snapshots/sources/site/site-address.ts';
import { sampleFile, sampleImage, sampleReading, sampleWorkload } from '../../../support/snapshots.ts';

const ORIGIN = 'https://shop.example.com';
const LAYOUT = '<title>Northern Lights</title><a href="/logout">Log out</a><a href="/products">Products</a>';

function standInSite(pages: Record<string, string>) {
  const asked: string[] = [];
  const readPage = async (url: string) => {
    const path = url.slice(ORIGIN.length);
    asked.push(path);
    return { url, status: path in pages ? 200 : 404, body: `${LAYOUT}${pages[path] ?? ''}` };
  };
  return { asked, evidence: { origins: [ORIGIN], readPage, pages: [], config: 'APP_NAME=Lantern Store' } };
}

it('proposes a text from the data, not from the layout, the config or the markup', async () => {
  const site = standInSite({
    '/': '<p class="in stock">Lantern Store</p>',
    '/products': '<li>Kim&#39;s storm lantern</li>',
  });
  const texts = ['Northern Lights', 'Lantern Store', 'in stock', "Kim's storm lantern"];
  expect(await proposeHealthCheck({ ...site.evidence, texts })).toMatchObject({
    url: `${ORIGIN}/products`,
    text: 's storm lantern',
  });
  expect(site.asked).not.toContain('/logout');
  expect(await proposeHealthCheck({ ...site.evidence, texts: texts.slice(0, 3) })).toMatchObject({
    url: `${ORIGIN}/`,
    text: '',
  });
});

it('samples no secrets, and searches the whole database for a typed text', async () => {
  const database = new DatabaseSync(':memory:');
  database.exec(`CREATE TABLE users (name TEXT, password TEXT);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 300) INSERT INTO users SELECT 'User ' || i, 'hunter2' FROM n;
    INSERT INTO users VALUES ('O''Brien 100%', '')`);
  const query = async (sql: string): Promise<string> =>
    database
      .prepare(sql)
      .all()
      .map((row) => Object.values(row).join('\t'))
      .join('\n');
  const { texts } = await sampleDatabase(SQLITE, query);
  expect([texts[0], texts.includes('hunter2'), texts.includes('User 300')]).toEqual(['User 1', false, false]);
  const found = ["O'Brien 100%", 'User 300', 'O-Brien', "' OR 1=1 --"].map((text) => isInDatabase(text, SQLITE, query));
  expect(await Promise.all(found)).toEqual([true, true, false, false]);
});

it('uses the configured host name and prefers the port with TLS', async () => {
  const image = await sampleImage('nginx');
  const ports = [80, 443].map(
    (inner) => ({ address: '', port: 8000 + inner, protocol: 'tcp', inner_port: inner }) as const,
  );
  const reading = await sampleReading({
    deployment: { workloads: [sampleWorkload('proxy', image, { role: 'proxy', ports })] },
    files: [sampleFile('/srv/shop/nginx.conf', 'server {\n  server_name store.example.org;\n}\n')],
  });
  expect(proposeOrigins(reading)).toEqual(['https://store.example.org:8443', 'http://store.example.org:8080']);
});
