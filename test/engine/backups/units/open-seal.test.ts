// @needs gpg
import { execSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { KnownAnswer } from '../../../../electron/contract/known-answer.ts';
import { decryptSealedBackup } from '../../../../electron/engine/backups/layers/open-seal.ts';
import { makeBench } from '../../../support/probe.ts';

const bench = makeBench({ right: 'right-words', wrong: 'wrong-words' });
const at = (name: string): string => join(bench.folder, name);
const open = ({ secret = 'right', from = 'sealed', to = 'plain', kind = 'openpgp' }, context = bench.context()) =>
  decryptSealedBackup({ secret, answer: KnownAnswer.parse({ kind }) }, at(from), at(to), context);
const UNKNOWN = { reason: 'not-decrypted' };

beforeAll(() => {
  execSync(
    'seq 5000 | gpg --homedir . --batch --no-autostart --no-symkey-cache --s2k-count 65536 --passphrase right-words -c >sealed && head -c 900 sealed >cut',
    { cwd: bench.folder, stdio: 'pipe' },
  );
});
afterAll(() => bench.remove());

it('fails for a wrong key or a truncated backup', async () => {
  expect(await open({})).toMatchObject({ ok: true });
  expect(await open({ secret: 'wrong' })).toMatchObject({ ok: false });
  expect(await open({ from: 'cut' })).toMatchObject({ ok: false });
});

it.each([
  ['is killed', 'kill -9 $$'],
  ['cannot write', 'echo "gpg: error writing: No space left on device" >&2; exit 2'],
])('blames neither key nor backup if gpg %s', async (_, script) => {
  writeFileSync(at('gpg'), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  await expect(open({}, bench.context({ env: { PATH: bench.folder } }))).rejects.toMatchObject(UNKNOWN);
});

it('blames neither key nor backup for an unsupported encryption', async () => {
  await expect(open({ kind: 'fernet' })).rejects.toMatchObject(UNKNOWN);
});
