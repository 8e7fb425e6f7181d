import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addressBeforeMove, createKitSecrets } from '../../../electron/engine/data-folder/open/kit-secrets.ts';
import { saveLocatedCopies } from '../../../electron/engine/detection/recognise/located-copies.ts';
import { KIT_PATHS } from '../../../electron/engine/runbooks/kit/kit-layout.ts';

const USUAL = 'sftp:restic@nas:/srv/restic/shop';

it.each([
  ['within its store', 'sftp:restic@nas:/data/shop', 'locked'],
  ['to another store', 'sftp:restic@other:/data/shop', 'absent'],
])('offers the kit’s login for a backup that has moved %s only if the store is the same', async (_, at, answer) => {
  const folder = mkdtempSync(join(tmpdir(), 'kit-secrets-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const kit = join(folder, 'kit');
  mkdirSync(kit);
  const storage = [{ system: 'shop', at: USUAL, file: 'secrets/shop/repository-nas.age' }];
  const contents = { format: 1, recipient: 'age1abc', opened_by: null, files: [], systems: [], secrets: [], storage };
  writeFileSync(join(kit, KIT_PATHS.contents), JSON.stringify(contents));
  // The kit has not been opened, so a login that it has is locked.
  const secrets = createKitSecrets(kit, { read: async () => ({ kind: 'absent' }) }, (address) =>
    addressBeforeMove(folder, address),
  );
  expect((await secrets.readStorage(at)).kind).toBe('absent');

  saveLocatedCopies(folder, [{ of: USUAL, stanza: null, at, wal: null, is_in_kit: false }]);
  expect((await secrets.readStorage(at)).kind).toBe(answer);
});
