/**
 * The demo's web shop. It keeps its orders and their receipts in the folders beside it.
 * `shop.mjs PORT` serves them on loopback until its input ends, and with `--detached` until `shop.mjs PORT --stop`.
 * `shop.mjs PORT --read` prints the page of the running shop, and `--latest` the time of its latest order.
 * Port 0 selects a free port. A detached shop saves it for the other modes.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, mode] = process.argv.slice(2);
const at = (...parts) => join(import.meta.dirname, ...parts);

function readReceipt(id) {
  try {
    return readFileSync(at('receipts', `${id}.txt`), 'utf8').trim();
  } catch {
    return 'The receipt is missing';
  }
}

function listOrders() {
  const orders = readdirSync(at('orders')).map((name) => JSON.parse(readFileSync(at('orders', name), 'utf8')));
  return orders.toSorted((a, b) => b.id - a.id).map((order) => ({ ...order, receipt: readReceipt(order.id) }));
}

function placeOrder() {
  const id = listOrders()[0].id + 1;
  const code = crypto.randomUUID().slice(0, 6).toUpperCase();
  writeFileSync(at('orders', `${id}.json`), JSON.stringify({ id, product: 'Teapot', is_yours: true, placed_at: new Date() }));
  writeFileSync(at('receipts', `${id}.txt`), `Paid €24.00, receipt ${code}\n`);
}

const titleOf = ({ id, product, is_yours }) => `${is_yours ? 'Your order' : 'Order'} ${id}: ${product}`;
const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

const STYLE = `body{margin:0;font:15px/1.4 system-ui,sans-serif;background:#fffaf2;color:#2b2118}
h1{margin:0;padding:1rem 1.25rem;font-size:1.3rem;background:#7a3b12;color:#fff}h2{margin:1rem 1.25rem .5rem;font-size:1rem}
ul{margin:0 1.25rem;padding:0;list-style:none}li{padding:.5rem .75rem;border-top:1px solid #e8dcc8}
li span{display:block;color:#5f5142;font-size:13px}.yours{background:#ffe9bd;border-radius:6px;font-weight:600}`;

const headingOf = (orders) => `${orders.length} orders, latest first`;

function renderText(orders) {
  const lines = orders.slice(0, 3).map((order) => `${titleOf(order)}. ${order.receipt}`);
  return [`The Tea Shop: ${headingOf(orders)}`, ...lines, ''].join('\n');
}

function renderItem(order) {
  const receipt = `<span>${escape(order.receipt)}</span>`;
  return `<li class="${order.is_yours ? 'yours' : ''}">${escape(titleOf(order))}${receipt}`;
}

function renderPage(orders) {
  const head = `<meta charset="utf-8"><title>The Tea Shop</title><style>${STYLE}</style>`;
  const items = orders.slice(0, 6).map(renderItem).join('');
  return `<!doctype html><html lang="en">${head}<h1>The Tea Shop</h1><h2>${headingOf(orders)}</h2><ul>${items}</ul>`;
}

function answer({ method, url }, response) {
  if (method === 'POST' && url === '/orders') placeOrder();
  const asText = url === '/text';
  const isStop = mode === '--detached' && method === 'POST' && url === '/stop';
  const render = asText ? renderText : renderPage;
  response.writeHead(200, { 'content-type': `text/${asText ? 'plain' : 'html'}; charset=utf-8`, connection: 'close' });
  response.end(render(listOrders()), () => {
    if (isStop) process.exit();
  });
}

async function request(path, method) {
  const listening = port === '0' ? readFileSync(at('port'), 'utf8') : port;
  return (await fetch(`http://127.0.0.1:${listening}${path}`, { method })).text();
}

function announce(listening) {
  if (mode === '--detached') writeFileSync(at('port'), listening);
  console.log(listening);
}

if (mode === '--stop') await request('/stop', 'POST').catch(() => {});
else if (mode === '--read') console.log(await request('/text', 'GET'));
else if (mode === '--latest') console.log(listOrders()[0].placed_at);
else {
  const server = createServer(answer).listen(Number(port), '127.0.0.1', () => announce(String(server.address().port)));
  if (mode !== '--detached') process.stdin.resume().on('end', () => process.exit());
}
