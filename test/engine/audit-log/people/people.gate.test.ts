import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../../../electron/engine/base/platform/clock.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import {
  createPeople,
  mayApprove,
  readPeople,
  signApproval,
  type People,
} from '../../../../electron/engine/audit-log/people/people.ts';
import { isApprovalSigned } from '../../../../electron/engine/audit-log/verify/approvals.ts';
import { PYTHON } from '../../../support/python.ts';
import { personId } from '../../../../electron/engine/audit-log/people/person-name.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const HOUR = 3_600_000;
let folder: string;
let now: number;
let journal: Journal;
let people: People;
let clock: Clock;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'people-'));
  now = Date.UTC(2026, 8, 1);
  clock = {
    now: () => now,
    uptime: () => now - Date.UTC(2026, 7, 1),
    bootId: () => 'boot',
    sleep: async () => Promise.resolve(),
  };
  journal = openJournal({ dataDir: folder, clock });
  people = createPeople(journal);
});

afterEach(() => {
  journal.close();
  rmSync(folder, { recursive: true });
});

const helena = { name: 'Helena Brandt', roles: ['vp-engineering'], passphrase: 'seven grey herons' };
const jonas = { name: 'Jonas Weidmann', roles: ['operator', 'vp-engineering'], passphrase: 'a lamp by the door' };

describe('an endorsement', () => {
  /** Tampers with a journal entry, as anyone with the disk and a database tool could. */
  function alter(python: string): void {
    journal.close();
    execFileSync(PYTHON, [
      '-c',
      `
import json, sqlite3, sys
db = sqlite3.connect(sys.argv[1])
for seq, raw in db.execute("SELECT seq, bytes FROM entry").fetchall():
    entry = json.loads(bytes(raw))
    if entry["type"] == "person.endorsed":
        ${python}
        db.execute("UPDATE entry SET bytes = ? WHERE seq = ?", (json.dumps(entry, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode(), seq))
db.commit()
`,
      join(folder, 'journal.sqlite'),
    ]);
    journal = openJournal({
      dataDir: folder,
      clock,
      acceptDamage: { actor: 'person/helena-brandt', reason: 'to see what it is worth' },
    });
    people = createPeople(journal);
  }

  async function endorsed(): Promise<string> {
    await people.enroll(helena);
    await people.enroll({ ...jonas, name: 'Anna Late' });
    now += HOUR;
    const outage = new Date(now).toISOString();
    now += HOUR;
    await people.enroll(jonas);
    await people.endorse('jonas-weidmann', 'helena-brandt', helena.passphrase);
    return outage;
  }

  it.each([
    ['whose signature was changed', 'entry["data"]["note"] = entry["data"]["note"].replace("A", "B")'],
    ['that was signed by somebody else than it says', 'entry["data"]["by"] = "anna-late"'],
    ['that was given to somebody else', 'entry["data"]["id"] = "anna-late"'],
    ['that says nothing', 'entry["data"]["note"] = ""'],
  ])('%s grants no right to approve', async (_, change) => {
    const outage = await endorsed();
    expect(mayApprove(people.all(), 'jonas-weidmann', outage)).toBe(true);
    alter(change);
    expect(people.find('jonas-weidmann')?.endorsedBy).toEqual([]);
    expect(mayApprove(people.all(), 'jonas-weidmann', outage)).toBe(false);
  });

  it('that is unmodified stays valid', async () => {
    const outage = await endorsed();
    alter('pass');
    expect(mayApprove(people.all(), 'jonas-weidmann', outage)).toBe(true);
  });

  it('is not carried over to a later enrolment under the same name', async () => {
    const outage = await endorsed();
    await people.revoke('jonas-weidmann');
    await people.enroll(jonas);
    expect(mayApprove(people.all(), 'jonas-weidmann', outage)).toBe(false);
  });
});

describe('enrolment', () => {
  it('gives a person an id, roles and a key of their own', async () => {
    const person = await people.enroll(helena);
    expect(person).toMatchObject({ id: 'helena-brandt', roles: ['vp-engineering'], revoked_at: null });
    expect(person.vkey).toMatch(/^person\/helena-brandt\+/u);
    expect(people.list()).toEqual([person]);
  });

  it('stores neither the passphrase nor the unencrypted key in the journal', async () => {
    await people.enroll(helena);
    const signer = await people.unlock('helena-brandt', helena.passphrase);
    expect(signer.vkey).toBe(people.find('helena-brandt')?.vkey);
    expect(JSON.stringify([...journal.events()])).not.toContain(helena.passphrase);
  });

  it.each([
    ['a short passphrase', { ...helena, passphrase: 'short' }, 'at least 8 characters'],
    ['no role', { ...helena, roles: [] }, 'At least one role'],
    ['a role that is none', { ...helena, roles: ['VP Engineering'] }, 'is not a valid role name'],
    ['a name without letters', { ...helena, name: '42' }, 'must contain a letter'],
  ])('is refused with %s', async (_, enrolment, message) => {
    await expect(people.enroll(enrolment)).rejects.toThrow(message);
    expect(people.list()).toEqual([]);
  });

  it('is refused for somebody who is registered already, and possible again after a revocation', async () => {
    await people.enroll(helena);
    await expect(people.enroll(helena)).rejects.toThrow('already registered');
    await people.revoke('helena-brandt');
    await expect(people.enroll(helena)).resolves.toMatchObject({ revoked_at: null });
  });

  it('converts accented names to plain IDs', () => {
    expect(personId('Tomás Ferreira-Ångström')).toBe('tomas-ferreira-angstrom');
  });
});

describe('a passphrase', () => {
  it('unlocks the key with or without a trailing space', async () => {
    const { id } = await people.enroll({ ...helena, passphrase: `${helena.passphrase} ` });
    for (const end of ['', ' ', ' \n'])
      await expect(people.unlock(id, helena.passphrase + end)).resolves.toMatchObject({ name: `person/${id}` });
  });

  it("unlocks only its owner's key", async () => {
    await people.enroll(helena);
    await people.enroll(jonas);
    await expect(people.unlock('helena-brandt', jonas.passphrase)).rejects.toThrow(
      'Incorrect passphrase for Helena Brandt',
    );
  });

  it('unlocks nothing after a revocation', async () => {
    await people.enroll(helena);
    await people.revoke('helena-brandt');
    await expect(people.unlock('helena-brandt', helena.passphrase)).rejects.toThrow('was revoked');
  });

  it('for an unknown person gives a clear error', async () => {
    await expect(people.unlock('nobody', 'whatever it is')).rejects.toThrow('"nobody" is not registered');
    await expect(people.revoke('nobody')).rejects.toThrow('is not registered');
  });
});

describe('the right to approve', () => {
  it('is granted to people enrolled before the outage', async () => {
    await people.enroll(helena);
    expect(mayApprove(readPeople(journal), 'helena-brandt', new Date(now + HOUR).toISOString())).toBe(true);
  });

  it('is withheld from people enrolled later, until an earlier person endorses them', async () => {
    await people.enroll(helena);
    const outage = new Date(now + HOUR).toISOString();
    now += 2 * HOUR;
    await people.enroll(jonas);
    expect(mayApprove(readPeople(journal), 'jonas-weidmann', outage)).toBe(false);
    await people.endorse('jonas-weidmann', 'helena-brandt', helena.passphrase);
    expect(mayApprove(readPeople(journal), 'jonas-weidmann', outage)).toBe(true);
  });

  it("ends with the endorser's enrolment", async () => {
    await people.enroll(helena);
    const outage = new Date(now + HOUR).toISOString();
    now += 2 * HOUR;
    await people.enroll(jonas);
    await people.endorse('jonas-weidmann', 'helena-brandt', helena.passphrase);
    await people.revoke('helena-brandt');
    expect(mayApprove(readPeople(journal), 'jonas-weidmann', outage)).toBe(false);
  });

  it('cannot be given to oneself', async () => {
    await people.enroll(jonas);
    await expect(people.endorse('jonas-weidmann', 'jonas-weidmann', jonas.passphrase)).rejects.toThrow(
      'your own identity',
    );
  });

  it('ends with a revocation', async () => {
    await people.enroll(helena);
    await people.revoke('helena-brandt');
    expect(mayApprove(readPeople(journal), 'helena-brandt', null)).toBe(false);
  });
});

describe('a signed approval', () => {
  const statement = {
    run: 'r1',
    step: 'drop-database',
    person: 'helena-brandt',
    role: 'vp-engineering',
    shown: 'ab'.repeat(32),
    at: '2026-09-01T01:00:00.000Z',
  };

  it('is valid only for the exact statement and signer', async () => {
    const { vkey } = await people.enroll(helena);
    const note = signApproval(statement, await people.unlock('helena-brandt', helena.passphrase));
    expect(isApprovalSigned(statement, Buffer.from(note), vkey)).toBe(true);
    expect(isApprovalSigned({ ...statement, step: 'another-step' }, Buffer.from(note), vkey)).toBe(false);
    expect(isApprovalSigned(statement, Buffer.from(note), (await people.enroll(jonas)).vkey)).toBe(false);
  });
});
