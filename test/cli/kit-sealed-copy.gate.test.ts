/** Opens a kit with the one sealed copy of its key. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { KeysView } from '../../electron/contract/key-register.ts';
import { wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { typedPage } from '../support/paper-sheets.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';

useCheapScryptStandIn();

it(
  'counts the sealed copy as verified if it opened the kit, but not if a key file did',
  { timeout: 120_000 },
  async () => {
    const first = freshLaptop({ TOKEN: 'a made-up token' });
    const second = freshLaptop();
    const kit = join(first.folder, 'kit');
    const sheets = join(first.folder, 'sheets');
    const body = `## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`;
    const runbook = first.write(
      'wiki.runbook.md',
      wikiRunbook(body, 'secrets: { token: { sources: [{ env: TOKEN }] } }\n'),
    );
    await first.run('runbook', 'add', runbook, '--sign');
    await first.run('credentials', 'set', 'blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY));
    const made = await first.run('keys', 'create', '--snapshot-key', '--people', 'Nina', '--folder', sheets);
    expect(made.status, made.stderr).toBe(0);
    const page = readdirSync(sheets).map((name) => readFileSync(join(sheets, name), 'utf8'));
    await pack(first, kit);

    const open = async (...how: string[]) => {
      expect(await second.run('kit', 'open', ...how)).toMatchObject({ status: 0 });
      return KeysView.omit({ ceremony: true }).parse((await second.run('keys', 'status', '--json')).json());
    };
    await second.run('kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
    expect(await open('--secret-file', second.write('key', SAMPLE_KEY))).toMatchObject({
      history: [],
      keys: [{ versions: [{ shares: [{ state: 'never' }] }] }],
    });
    expect(await open('--shares', second.write('sheet.txt', typedPage(1, page.join(''))))).toMatchObject({
      // The runbook has no backup that the key could be tested on.
      keys: [{ versions: [{ shares: [{ state: 'verified' }], sheets: { is_proven: true } }], matrix: [] }],
    });
  },
);
