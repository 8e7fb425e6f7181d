import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  cosignCheckpoint,
  recordWitnessedCheckpoint,
  listWitnesses,
} from '../../../../electron/engine/audit-log/witnesses/cosign.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import {
  openNote,
  parseVerifier,
  signNote,
  signerFromSeed,
} from '../../../../electron/engine/base/signed-note/note.ts';
import { createPeople } from '../../../../electron/engine/audit-log/people/people.ts';
import { matchAuditLog } from '../../../../electron/engine/audit-log/verify/match-audit-log.ts';
import { setClock } from '../../../support/set-clock.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

let root: string;
let here: Journal;
let second: Journal;
const clock = setClock();
const witness = () => ({ journal: second, people: createPeople(second), clock });
const trusted = () => [parseVerifier(here.device.vkey)];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'blackstart-witness-'));
  here = openJournal({ dataDir: join(root, 'here'), clock });
  second = openJournal({ dataDir: join(root, 'second'), clock });
});
afterEach(() => {
  here.close();
  second.close();
  rmSync(root, { recursive: true });
});

describe('a second laptop as a witness', () => {
  it('adds a timestamped C2SP cosignature, and stores the checkpoint it saw', async () => {
    const { note, size, hash } = here.checkpoint('test');
    const seen = await cosignCheckpoint(witness(), { note, trusted: trusted() });
    expect(seen).toMatchObject({ origin: here.device.name, size, hash, by: second.device.name });
    expect(
      openNote(seen.note, [parseVerifier(seen.vkey), ...trusted()], { require: 2 }).signedBy.map(({ name, time }) => [
        name,
        time,
      ]),
    ).toEqual([
      [here.device.name, null],
      [second.device.name, Math.floor(clock.now() / 1000)],
    ]);
    expect([...second.events({ types: ['record.cosigned'] })]).toHaveLength(1);
  });

  it('signs for a person when one is named', async () => {
    const people = createPeople(second);
    await people.enroll({ name: 'Ruth Adeyemi', roles: ['witness'], passphrase: 'four quiet words' });
    const { note } = here.checkpoint('test');
    const seen = await cosignCheckpoint(
      { ...witness(), people },
      { note, trusted: trusted(), person: { id: 'ruth-adeyemi', passphrase: 'four quiet words' } },
    );
    expect(openNote(seen.note, [parseVerifier(seen.vkey)]).signedBy).toMatchObject([{ name: 'person/ruth-adeyemi' }]);
    await expect(
      cosignCheckpoint(
        { ...witness(), people },
        { note, trusted: trusted(), person: { id: 'ruth-adeyemi', passphrase: 'not hers at all' } },
      ),
    ).rejects.toThrow('Incorrect passphrase');
  });

  it('never signs two histories of one size, nor an older state after a newer one', async () => {
    const first = here.checkpoint('one');
    const device = signerFromSeed('device/two-faced', Buffer.alloc(32, 7));
    const face = (size: number, root_: string): string =>
      signNote(`device/two-faced\n${size}\n${Buffer.alloc(32, root_).toString('base64')}\n`, [device]);
    const known = [parseVerifier(device.vkey), ...trusted()];
    await cosignCheckpoint(witness(), { note: face(9, 'a'), trusted: known });
    await expect(cosignCheckpoint(witness(), { note: face(9, 'b'), trusted: known })).rejects.toThrow(
      expect.objectContaining({ code: 'bad', message: expect.stringContaining('rewritten') }),
    );
    await expect(cosignCheckpoint(witness(), { note: face(8, 'a'), trusted: known })).rejects.toThrow(
      expect.objectContaining({ code: 'bad', message: expect.stringContaining('rolled back') }),
    );
    await cosignCheckpoint(witness(), { note: first.note, trusted: known });
    await cosignCheckpoint(witness(), { note: here.checkpoint('two').note, trusted: known });
  });

  it.each([
    [
      'a laptop whose key it does not know',
      () => ({ note: here.checkpoint('x').note, trusted: [] }),
      'is not trusted on this laptop',
    ],
    ['itself', () => ({ note: second.checkpoint('x').note, trusted: [] }), 'cannot be its own witness'],
    [
      'words',
      () => ({ note: `83 ${Array.from({ length: 12 }, () => 'zoo').join(' ')}`, trusted: trusted() }),
      'words cannot be signed',
    ],
    [
      'a note that was changed',
      () => ({ note: here.checkpoint('x').note.replace(/\n\d+\n/u, '\n7\n'), trusted: trusted() }),
      'is invalid: the text was modified',
    ],
    [
      'another kind of note',
      () => ({ note: here.sign('blackstart/kit/v1\n'), trusted: trusted() }),
      'not a checkpoint',
    ],
  ])('does not sign for %s', async (_what, request, words) => {
    await expect(cosignCheckpoint(witness(), request())).rejects.toThrow(
      expect.objectContaining({ code: 'refused', message: expect.stringContaining(words) }),
    );
  });
});

describe('a witnessed audit log', () => {
  it('stores signatures only from witnesses with a known key', async () => {
    const { note } = here.checkpoint('test');
    const seen = await cosignCheckpoint(witness(), { note, trusted: trusted() });
    const dataDir = join(root, 'here');
    const stranger = await matchAuditLog(dataDir, seen.note);
    expect(() => recordWitnessedCheckpoint(here, seen.note, stranger)).toThrow('No known witness');
    recordWitnessedCheckpoint(here, seen.note, await matchAuditLog(dataDir, seen.note, [seen.vkey]));
    expect(listWitnesses(here)).toEqual([{ name: second.device.name, size: 2, at: expect.any(String) }]);
  });

  it('rejects a mismatch, and detects a forged witness', async () => {
    const { note } = here.checkpoint('test');
    const seen = await cosignCheckpoint(witness(), { note, trusted: trusted() });
    const forged = seen.note.replace(
      /(\u2014 device\/\S+ \S{20})(\S)(\S+)\n$/u,
      (_all, before: string, letter: string, rest: string) => `${before}${letter === 'A' ? 'B' : 'A'}${rest}\n`,
    );
    const match = await matchAuditLog(join(root, 'here'), forged, [seen.vkey]);
    expect(match).toMatchObject({ answer: 'differs', message: expect.stringContaining('is invalid') });
    expect(() => recordWitnessedCheckpoint(here, forged, match)).toThrow(expect.objectContaining({ code: 'refused' }));
  });
});
