// @needs sqlite3
/** Tests a series on a laptop that has no earlier result, so that the previous restore point is the reference. */
import { afterAll, expect, it } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { proveIn } from '../support/prove.ts';
import { shellIn } from '../support/restore.ts';

const place = commandFolder();
afterAll(() => place.remove());

const MEMBERS = `CREATE TABLE members(id INTEGER PRIMARY KEY, name TEXT);
  INSERT INTO members SELECT value, 'Member ' || value FROM generate_series(1, 200)`;
const ENCRYPT = `sqlite3 club.db 'UPDATE members SET name = hex(randomblob(24))'`;

/** @param change runs between the two nights */
function writeNights(name: string, change: string): string {
  shellIn(
    place,
    `mkdir -p ${name}/nas; cd ${name}; sqlite3 club.db "${MEMBERS}"; tar -czf nas/club-2020-05-01.tgz club.db
    ${change}; tar -czf nas/club-2020-05-02.tgz club.db; touch -d '1 hour ago' nas/*`,
  );
  return `${name}/nas`;
}

it('fails the first test of encrypted rows, and names the last clean backup', async () => {
  const { status, proof } = await proveIn(place, writeNights('locked', ENCRYPT));
  expect([status, proof.evidence['fault']]).toEqual([1, 'ransomware']);
  expect(proof.comparison?.before?.name).toBe('club-2020-05-01.tgz');
});

it('fails the first test of documents that were encrypted in place', async () => {
  shellIn(
    place,
    `mkdir -p scans/nas scans/files; cd scans
    for n in $(seq 30); do (echo %PDF-1.4; seq $n 900; echo %%EOF) > files/$n.pdf; done; tar -cf nas/files-2020-05-01.tar files
    for n in $(seq 30); do head -c 4000 /dev/urandom > files/$n.pdf; done; tar -cf nas/files-2020-05-02.tar files`,
  );
  expect((await proveIn(place, 'scans/nas')).proof.evidence['fault']).toBe('ransomware');
});

it('does not verify encrypted documents without a clean backup, until a person accepts them', async () => {
  shellIn(
    place,
    `mkdir -p vault/nas vault/files; cd vault; for n in $(seq 30); do head -c 4000 /dev/urandom > files/$n.pdf; done
    for day in 01 02; do tar -cf nas/files-2020-05-$day.tar files; done`,
  );
  const { status, proof } = await proveIn(place, 'vault/nas');
  expect([status, proof.outcome]).toEqual([1, 'unknown']);
  expect((await place.run('prove', '--accept', proof.comparison?.id ?? '')).status).toBe(0);
  expect((await proveIn(place, 'vault/nas')).proof.outcome).toBe('pass');
});

it('does not blame the latest backup for a truncated one before it', async () => {
  const { proof } = await proveIn(place, writeNights('cut', 'truncate -s 300 nas/*'));
  expect([proof.outcome, proof.comparison]).toEqual(['pass', undefined]);
  expect(proof.summary).toContain('not compared with the previous backup, club-2020-05-01.tgz');
});

it('uses a stored result instead of reading the previous backup', async () => {
  const nas = writeNights('known', 'true');
  await proveIn(place, nas);
  shellIn(place, `cd ${nas}; cp club-2020-05-02.tgz club-2020-05-04.tgz; cp club-2020-05-02.tgz club-2020-05-03.tgz`);
  expect((await proveIn(place, nas)).proof.comparison?.before?.name).toBe('club-2020-05-02.tgz');
});
