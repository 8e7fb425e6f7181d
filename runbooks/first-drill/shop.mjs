/**
 * The demo's web shop. This is the program inside its container image. It reads a SQLite database, decrypts the stored
 * API keys with the master key, and serves HTTPS.
 */
import { createDecipheriv, createHash } from 'node:crypto';
import { createServer } from 'node:https';
import { DatabaseSync } from 'node:sqlite';

function decrypts(sealed, masterKey) {
  const body = Buffer.from(sealed.slice('enc:v1:'.length), 'base64url');
  const decipher = createDecipheriv('aes-256-gcm', createHash('sha256').update(masterKey).digest(), body.subarray(0, 12));
  decipher.setAuthTag(body.subarray(-16));
  try {
    decipher.update(body.subarray(12, -16));
    decipher.final();
    return true;
  } catch {
    return false;
  }
}

function readiness(database, masterKey) {
  const count = (table) => database.prepare(`SELECT count(*) AS n FROM ${table}`).get().n;
  const rows = { products: count('products'), customers: count('customers'), orders: count('orders') };
  const secrets = database.prepare('SELECT secret FROM credentials').all();
  const decrypted = secrets.filter(({ secret }) => decrypts(secret, masterKey)).length;
  const subsystems = {
    database: Object.values(rows).every((n) => n > 0) ? 'ok' : 'empty',
    key: secrets.length > 0 && decrypted === secrets.length ? 'ok' : 'wrong key',
  };
  return { ready: subsystems.database === 'ok' && subsystems.key === 'ok', ...rows, api_keys: decrypted, subsystems };
}

function page(database) {
  const products = database
    .prepare('SELECT name, price_cents, (SELECT count(*) FROM orders WHERE product = products.id) AS orders FROM products')
    .all();
  const rows = products.map(({ name, price_cents, orders }) => `<tr><td>${name}<td>€${(price_cents / 100).toFixed(2)}<td>${orders}`);
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Demo shop</title><body style="font:18px sans-serif;margin:2em"><h1>Demo shop</h1><table cellpadding="6" style="text-align:left"><tr><th>Product<th>Price<th>Orders${rows.join('')}</table>`;
}

function answer(path, service) {
  if (path === '/health/live') return [200, 'application/json', JSON.stringify({ status: 'ok' })];
  if (path === '/health/ready') {
    const state = readiness(service.database, service.masterKey);
    return [state.ready ? 200 : 503, 'application/json', JSON.stringify(state)];
  }
  if (path === '/') return [200, 'text/html; charset=utf-8', page(service.database)];
  return [404, 'text/plain', 'Not found\n'];
}

/**
 * Starts the shop on loopback and resolves with its port. POST /stop requires `stopToken`, and calls `onStop` after the
 * response has been sent.
 */
export async function startService({ database, certificate, key, masterKey, stopToken, onStop }) {
  const service = { database: new DatabaseSync(database, { readOnly: true }), masterKey };
  const server = createServer({ cert: certificate, key }, (request, response) => {
    if (request.method === 'POST' && request.url === '/stop' && request.headers.authorization === `Bearer ${stopToken}`) {
      response.end('stopping\n', onStop);
      return;
    }
    const [status, type, body] = answer(request.url, service);
    response.writeHead(status, { 'content-type': type }).end(body);
  });
  await new Promise((resolve, reject) => server.once('error', reject).listen(0, '127.0.0.1', resolve));
  return server.address().port;
}
