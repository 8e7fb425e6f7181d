import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  ASK_FOR_ADDRESSES,
  describeOldAddresses,
  fillPlaceholders,
  withPlaceholders,
} from '../../../electron/engine/script-writer/old-addresses.ts';
import { fileOfRoot } from '../../../electron/engine/snapshots/store/source.ts';
import { storeSnapshot } from '../../support/snapshots.ts';
import { sampleShop } from '../rebuild/sample-shop.ts';

const DIALOGUE = new URL('../../../electron/engine/features/recovery-script/script/dialogue.sh', import.meta.url);
const folder = mkdtempSync(join(tmpdir(), 'old-addresses-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('asks once for each old address that a file uses, and never assumes the public one', async () => {
  const shop = await storeSnapshot(folder, await sampleShop());
  const ip_addresses = ['198.51.100.7', '10.8.0.2', '10.8.0.3', 'fd00::2'];
  const snapshot = { ...shop, host: shop.host && { ...shop.host, ip_addresses } };
  const config = join(folder, 'queue.conf');
  const files = [fileOfRoot(config, 'bind 10.8.0.2 10.8.0.3 [fd00::2]\npeer 10.8.0.20\n')];
  for (const { path, content } of withPlaceholders(snapshot, files)) writeFileSync(path, content);
  writeFileSync(join(folder, 'list'), describeOldAddresses(snapshot, files));
  writeFileSync(join(folder, 'fill.sh'), fillPlaceholders(snapshot, files).join('\n'));
  mkdirSync(join(folder, 'answers'));
  const script = [
    readFileSync(DIALOGUE, 'utf8'),
    ASK_FOR_ADDRESSES,
    'exec 3<&0; STATE=. COPIES=/copies WORK=/work ADDRESS=198.51.100.8',
    'ask_for_addresses list && ask_for_addresses list && sh -e fill.sh "$ADDRESSES"',
  ];
  const input = '10.8.0.300\n10.8.0.3\n10.8.0.4\nfd00::9\n';
  const result = spawnSync('bash', ['-c', script.join('\n')], { cwd: folder, input, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 0, stdout: expect.stringContaining('That is not an IP address.') });
  expect(readFileSync(config, 'utf8')).toBe('bind 10.8.0.3 10.8.0.4 [fd00::9]\npeer 10.8.0.20\n');
});
