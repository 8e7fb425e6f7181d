/** Sample data for the demo's web shop. */
import { randomBytes } from 'node:crypto';
import { insertStatement } from './insert-statement.ts';
import { sealValue } from './seal-value.ts';

const PRODUCTS = ['T-shirt', 'Hoodie', 'Cap', 'Socks', 'Mug', 'Water bottle', 'Notebook', 'Backpack'] as const;
const API_KEYS = ['payments', 'shipping', 'email'] as const;
const CUSTOMERS = 120;
const ORDERS = 500;
const ORDER_EVERY_MS = 5 * 60_000;

type ShopRows = {
  products: { id: number; name: string; price_cents: number }[];
  customers: { id: number; email: string }[];
  /** `placed_at` is RFC 3339 UTC with milliseconds. The latest order is two minutes before `until`. */
  orders: { id: number; customer: number; product: number; quantity: number; placed_at: string }[];
  /** `secret` is encrypted with the master key. */
  credentials: { id: number; name: string; secret: string }[];
};

const SHOP_SCHEMA = `
CREATE TABLE products(id INTEGER PRIMARY KEY, name TEXT NOT NULL, price_cents INTEGER NOT NULL) STRICT;
CREATE TABLE customers(id INTEGER PRIMARY KEY, email TEXT NOT NULL) STRICT;
CREATE TABLE orders(id INTEGER PRIMARY KEY, customer INTEGER NOT NULL REFERENCES customers(id), product INTEGER NOT NULL REFERENCES products(id), quantity INTEGER NOT NULL, placed_at TEXT NOT NULL) STRICT;
CREATE INDEX orders_placed_at ON orders(placed_at);
CREATE TABLE credentials(id INTEGER PRIMARY KEY, name TEXT NOT NULL, secret TEXT NOT NULL) STRICT;
`;

/** Returns the SQL script for the database as of `until` (Unix time in milliseconds). */
export function shopScript(until: number, masterKey: Uint8Array): string {
  const tables = Object.entries(createShopRows(until, masterKey));
  return SHOP_SCHEMA + tables.map(([table, rows]) => insertStatement(table, rows)).join('');
}

function createShopRows(until: number, masterKey: Uint8Array): ShopRows {
  const latest = until - 2 * 60_000;
  return {
    products: PRODUCTS.map((name, index) => ({ id: index + 1, name, price_cents: 900 + ((index * 1300) % 4000) })),
    customers: Array.from({ length: CUSTOMERS }, (_, index) => ({
      id: index + 1,
      email: `customer${index + 1}@example.com`,
    })),
    orders: Array.from({ length: ORDERS }, (_, index) => ({
      id: index + 1,
      customer: ((index * 7) % CUSTOMERS) + 1,
      product: ((index * 3) % PRODUCTS.length) + 1,
      quantity: (index % 3) + 1,
      placed_at: new Date(latest - (ORDERS - 1 - index) * ORDER_EVERY_MS).toISOString(),
    })),
    credentials: API_KEYS.map((name, index) => ({
      id: index + 1,
      name,
      secret: sealValue(randomBytes(16).toString('hex'), masterKey),
    })),
  };
}
