/** Sends the relay calls that Borg's own client would not. `restore-on-target.slow.test.ts` runs the real programs. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { BORG_PATH, filterBorgRequests } from '../../../electron/engine/backups/target-restore/borg-filter.ts';

const TRUE = '\xc3';
const text = (value: string): string => String.fromCharCode(0xa0 + value.length) + value;
const map = (...fields: [string, string][]): string =>
  String.fromCharCode(0x80 + fields.length) + fields.map(([key, value]) => text(key) + value).join('');
const call = (method: string, ...args: [string, string][]): string =>
  map(['i', '\x01'], ['m', text(method)], ['a', map(...args)]);

/** Returns what the server would receive. The bytes arrive one by one. */
async function filter(sent: string): Promise<string> {
  const bytes = [...Buffer.from(sent, 'latin1')].map((byte) => Buffer.of(byte));
  const passed = await buffer(filterBorgRequests(Readable.from(bytes), { path: '/srv/borg' }));
  return passed.toString('latin1');
}

it('passes reads on unchanged', async () => {
  const sent = call('load_key') + call('get', ['id', `\xda\x00\x20${'\xfe'.repeat(32)}`]);
  expect(await filter(sent)).toBe(sent);
});

it("opens the store's path without a lock, whatever the client asks for", async () => {
  const passed = await filter(call('open', ['path', text(BORG_PATH)], ['lock', TRUE], ['exclusive', TRUE]));
  expect(passed).toContain('/srv/borg');
  expect(passed).toContain('lock\xc2');
  expect(passed).not.toContain(TRUE);
});

it.each([
  ...['put', 'delete', 'commit', 'destroy', 'check', 'save_key', 'break_lock', 'commit_nonce_reservation'].map(
    (method) => [method, call(method)],
  ),
  ['a call in the old format', `\x94\x01\x01${text('destroy')}\x90`],
  ['a second method', map(['i', '\x01'], ['m', text('get')], ['m', text('destroy')], ['a', map()])],
  ['another repository', call('open', ['path', text('/srv/other')])],
  ['a new repository', call('open', ['path', text(BORG_PATH)], ['create', TRUE])],
  ['a long call', call('get', ['id', `\xda\xff\xff${'a'.repeat(0xffff)}`])],
])('refuses %s', async (_what, sent) => {
  await expect(filter(sent)).rejects.toMatchObject({ name: 'RefusedRequest' });
});
