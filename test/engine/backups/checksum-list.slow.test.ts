/** Tests a checksum list inside a backup that is larger than a restore would compare. */
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../../support/command-folder.ts';
import { proveIn } from '../../support/prove.ts';
import { shellIn } from '../../support/restore.ts';

it('finds a changed file in a large archive', { timeout: 300_000 }, async () => {
  const place = commandFolder();
  onTestFinished(() => place.remove());
  shellIn(
    place,
    `mkdir site; cd site; seq 900 > notes.txt; yes 'A line of the ledger' | head -c 270000000 > ledger.txt
    sha256sum *.txt > SHA256SUMS; tar -cf - . | gzip -1 > ../sound.tar.gz
    echo 1 >> ledger.txt; tar -cf - . | gzip -1 > ../changed.tar.gz; cd ..; rm -r site`,
  );
  expect((await proveIn(place, 'sound.tar.gz')).proof.outcome).toBe('pass');
  const { proof } = await proveIn(place, 'changed.tar.gz');
  expect(proof).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('Checksum mismatch for 1 file') });
});
