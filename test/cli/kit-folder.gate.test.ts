/** What a finder of the drive can read, and what happens to the files that are already in the kit's folder. */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { errorOf } from '../support/command-folder.ts';
import { backUpShop, writeShop } from '../support/packed-shop.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { runbookText } from '../support/system-folder.ts';

useCheapScryptStandIn();

const MARKER = 'walnut-7731-harbour';

function openLaptop() {
  // Without a PATH, the kit gets no stock programs.
  const laptop = freshLaptop({ PATH: '/nonexistent' });
  writeShop(laptop.folder);
  backUpShop(laptop.folder, 1);
  return { laptop, kit: join(laptop.folder, 'kit') };
}

it('encrypts every file beside a runbook, and notices if a script is changed once it is decrypted', async () => {
  const { laptop, kit } = openLaptop();
  const step = { id: 'warm', kind: 'run', budget: '1m', run: ['sh', '{{runbook_dir}}/warm.sh'] };
  laptop.write('shop/warm.runbook.md', runbookText('warm', [step]));
  for (const name of ['.env', 'old plan.md', 'warm.sh']) laptop.write(`shop/${name}`, `# ${MARKER}\n`);
  await linkSystem(laptop, 'shop');
  await runWell(
    laptop,
    'credentials',
    'set',
    'blackstart/snapshot-key',
    '--value-file',
    laptop.write('key', SAMPLE_KEY),
  );
  await pack(laptop, kit);
  expect(filesWith(kit, MARKER)).toEqual([]);

  const spare = freshLaptop();
  const signatureOf = async (): Promise<unknown> => (await spare.run('runbook', 'show', 'warm', '--json')).json();
  await runWell(spare, 'kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'));
  expect(await signatureOf()).toHaveProperty('signature.state', 'signed');
  await runWell(spare, 'kit', 'open', '--secret-file', spare.write('key', SAMPLE_KEY));
  const decrypted = filesWith(join(spare.data, 'kit/current/'), MARKER);
  expect(decrypted).toHaveLength(3);
  expect(await signatureOf()).toHaveProperty('signature.state', 'signed');
  appendFileSync(join(spare.data, 'kit/current/runbooks/added/1-shop/warm.sh'), 'echo changed\n');
  expect(await signatureOf()).toHaveProperty('signature.state', 'altered');
});

it('asks before it takes over a folder with other files, but not for those that the manual names', async () => {
  const { laptop, kit } = openLaptop();
  await linkSystem(laptop, 'shop');
  mkdirSync(join(kit, 'toolbox'), { recursive: true });
  laptop.write('kit/toolbox/bell', '#!/bin/sh\n');
  const own = laptop.write('kit/recovery-plan.html', 'our own plan');
  const refusal = errorOf(await laptop.run('kit', 'pack', kit, '--no-program', '--json'));
  expect(refusal).toMatchObject({ code: 'waiting', reason: 'other-files' });
  expect(refusal.message).not.toContain('bell');
  expect([readFileSync(own, 'utf8'), existsSync(join(kit, 'MANIFEST'))]).toEqual(['our own plan', false]);

  await pack(laptop, kit, '--yes');
  await pack(laptop, kit);
  laptop.write('kit/salaries.csv', 'name,amount\n');
  expect(errorOf(await laptop.run('kit', 'pack', kit, '--no-program', '--json')).message).toContain('salaries.csv');
});
