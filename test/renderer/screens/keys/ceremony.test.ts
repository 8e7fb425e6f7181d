import { describe, expect, it } from 'vitest';
import {
  Custody,
  ShareResult,
  type CeremonyShare,
  type CeremonyView,
  type RecoveryKeyView,
  type NetworkStatus,
} from '../../../../electron/contract/key-register.ts';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import {
  canDecrypt,
  nextShare,
  initialPosition,
  stageOf,
  stagesOf,
  sharesToSeal,
  unvisitedShares,
  isBagInOrder,
} from '../../../../renderer/src/screens/keys/ceremony/stages.ts';
import { CEREMONY, describeShareResult } from '../../../../renderer/src/screens/keys/ceremony/texts.ts';
import {
  missingToStartCeremony,
  eligibleWitnesses,
} from '../../../../renderer/src/screens/keys/dialogs/StartDialog.tsx';
import { isWholeKeyFormat } from '../../../../electron/contract/recovery-keys.ts';
import {
  coverageLabel,
  describeQuorum,
  formatCeremonyDueDate,
  shareStatusLabel,
} from '../../../../renderer/src/screens/keys/texts.ts';
import { recoveryKeyIdOf } from '../../../../renderer/src/screens/run/questions/SecretQuestion.tsx';

function share(x: number, part: Partial<CeremonyShare> = {}): CeremonyShare {
  return {
    x,
    slot: `share ${x}`,
    custody: null,
    state: 'waiting',
    bag_found: null,
    seal: null,
    photo: null,
    result: null,
    detail: null,
    tries: 0,
    new_bag: null,
    new_seal: null,
    out_at: null,
    in_at: null,
    last: null,
    next_due: null,
    ...part,
  };
}

const LOOK: NetworkStatus = {
  at: '2026-11-21T19:00:00Z',
  off: true,
  interfaces: [],
  routes: [],
  how: 'looked',
  words: 'The network is off',
};

function ceremony(part: Partial<CeremonyView>): CeremonyView {
  return {
    id: 'c',
    key: 'k',
    title: 'K',
    version: 1,
    generation: 1,
    purpose: 'routine',
    goal: 'L3',
    scheme: 'vault',
    threshold: 2,
    total: 3,
    share_characters: 44,
    encodings: ['base64'],
    began_at: LOOK.at,
    operator: null,
    witnesses: [],
    witnesses_needed: 0,
    uses_bags: true,
    network: LOOK,
    shares: [share(1), share(2), share(3)],
    entered: 0,
    agreement: null,
    quorum: null,
    proofs: [],
    deviations: [],
    state: 'open',
    next: null,
    verification: null,
    delivered: [],
    ...part,
  };
}

describe('the ceremony state', () => {
  it('does not wait for a lost sheet or a custodian who has left', () => {
    const shares = [share(1, { gone: 'lost' }), share(2), share(3, { gone: 'revoked' })];
    expect(initialPosition(ceremony({ shares }))).toEqual({ kind: 'share', x: 2 });
    expect(nextShare(shares, 2)).toBeNull();
  });

  it('goes from seal to share, verdict and new bag, and returns to the share only on request', () => {
    expect(stageOf(share(1), null, true)).toBe('seal');
    expect(stageOf(share(1, { state: 'bag' }), null, true)).toBe('share');
    const verdict = share(1, { state: 'verdict', result: 'no-match' });
    expect([stageOf(verdict, null, true), stageOf(verdict, 'again', true), stageOf(verdict, 'seal', true)]).toEqual([
      'verdict',
      'share',
      'new-bag',
    ]);
    expect(stageOf(share(1, { state: 'sealed' }), 'again', true)).toBe('over');
    expect(stageOf(share(1, { state: 'left-out' }), null, true)).toBe('over');
  });

  it('asks for no seal and no new bag if the key has no bags, and does not count a skipped share', () => {
    const shares = [share(1), share(2, { state: 'verdict', result: 'match' }), share(3, { state: 'left-out' })];
    expect(shares.map((one) => stageOf(one, null, false))).toEqual(['share', 'over', 'over']);
    expect(sharesToSeal({ uses_bags: false, shares })).toEqual([]);
    expect(CEREMONY.progress(shares)).toBe('1 of 3 verified');
  });

  it('opens at the custodian with an open bag, else at the next one, and at the end once verified', () => {
    expect(initialPosition(ceremony({}))).toEqual({ kind: 'share', x: 1 });
    expect(
      initialPosition(ceremony({ shares: [share(1, { state: 'sealed' }), share(2), share(3, { state: 'verdict' })] })),
    ).toEqual({ kind: 'share', x: 3 });
    expect(initialPosition(ceremony({ state: 'proven' }))).toEqual({ kind: 'end' });
    expect(initialPosition(ceremony({ state: 'signing' }))).toEqual({ kind: 'end' });
  });

  it('never skips a custodian: one who was not reached is next, then counted as untouched', () => {
    const shares = [share(1, { state: 'sealed' }), share(2), share(3, { state: 'left-out' }), share(4)];
    expect(nextShare(shares, 1)?.x).toBe(2);
    expect(nextShare(shares, 4)?.x).toBe(2);
    expect(nextShare([share(1, { state: 'sealed' })], 1)).toBeNull();
    expect(unvisitedShares({ shares }).map(({ x }) => x)).toEqual([2, 4]);
    expect(
      sharesToSeal({ uses_bags: true, shares: [share(5, { state: 'bag' }), share(6, { state: 'verdict' })] }).map(
        ({ x }) => x,
      ),
    ).toEqual([5, 6]);
  });

  it('reconstructs a key only from a quorum, and never in single-share verification', () => {
    expect(canDecrypt(ceremony({ entered: 1 }))).toBe(false);
    expect(canDecrypt(ceremony({ entered: 2 }))).toBe(true);
    expect(canDecrypt(ceremony({ entered: 3, goal: 'L1' }))).toBe(false);
    expect(canDecrypt(ceremony({ entered: 3, state: 'proven' }))).toBe(false);
  });

  it('has a distinct message for every verdict, and is green only for a match', () => {
    const all = ShareResult.options.map((result) => describeShareResult(result, 'Share 2'));
    expect(new Set(all.map(({ title }) => title)).size).toBe(all.length);
    expect(ShareResult.options.filter((result) => describeShareResult(result, '').state.tone === 'green')).toEqual([
      'match',
    ]);
  });
});

const person = (id: string, name: string, part: Partial<Person> = {}): Person => ({
  id,
  name,
  roles: ['audit'],
  enrolled_at: '2026-01-01T00:00:00Z',
  revoked_at: null,
  vkey: 'v',
  ...part,
});

describe('an unsplit key', () => {
  it('is entered as a key, and its verdicts refer to a key', () => {
    expect(stagesOf(true, true).map(({ word }) => word)).toEqual([
      'Check the seal',
      'Enter the key',
      'Result',
      'Seal in a new bag',
    ]);
    expect(stagesOf(false, false).map(({ word }) => word)).toEqual(['Enter the share', 'Result']);
    for (const result of ['match', 'no-match', 'unreadable'] as const) {
      const { title, detail } = describeShareResult(result, 'The whole key', true);
      expect(`${title} ${detail}`).not.toContain('share');
    }
    expect([
      isWholeKeyFormat('age'),
      isWholeKeyFormat('raw'),
      isWholeKeyFormat('vault'),
      isWholeKeyFormat('slip39'),
    ]).toEqual([true, true, false, false]);
  });

  it('opens at its one item, and at the end once that is in a new bag', () => {
    const whole = { scheme: 'age', threshold: 1, total: 1, goal: 'L4' } as const;
    expect(initialPosition(ceremony({ ...whole, shares: [share(1)] }))).toEqual({ kind: 'share', x: 1 });
    expect(
      initialPosition(
        ceremony({ ...whole, state: 'proven', shares: [share(1, { state: 'verdict', result: 'no-match' })] }),
      ),
    ).toEqual({ kind: 'share', x: 1 });
    expect(
      initialPosition(
        ceremony({ ...whole, state: 'proven', shares: [share(1, { state: 'sealed', result: 'match' })] }),
      ),
    ).toEqual({ kind: 'end' });
    expect(canDecrypt(ceremony({ ...whole, shares: [share(1)] }))).toBe(false);
  });
});

describe('who may begin a ceremony', () => {
  const custody = {
    custodian: 'Mei Tanaka',
    role: null,
    acknowledged_on: null,
    deputy: null,
    place: null,
    bag: null,
    seal: null,
  };
  const view: Pick<RecoveryKeyView, 'versions'> = {
    versions: [
      {
        version: 1,
        state: 'current',
        since: '',
        until: null,
        purpose: '',
        algorithm: '',
        scheme: 'vault',
        threshold: 1,
        total: 1,
        generation: 1,
        words: null,
        fingerprint: null,
        generations: [],
        note: null,
        kms: null,
        shares: [
          {
            x: 1,
            slot: 'share 1',
            generation: 1,
            custody,
            words: null,
            state: 'verified',
            last: null,
            seen: null,
            next_due: null,
            away: false,
            revoked: false,
          },
        ],
        quorum: { threshold: 1, total: 1, verified: [1], reachable: [1], quorums: 1, state: 'good', words: '' },
      },
    ],
  };
  const form = { purpose: 'routine', goal: 'L1', operator: 'jonas', witnesses: ['ruth'], why: '' } as const;

  it('offers as witness neither the operator, nor a custodian, nor somebody who was revoked', () => {
    const people = [
      person('jonas', 'Jonas'),
      person('mei', 'Mei Tanaka'),
      person('ruth', 'Ruth'),
      person('old', 'Old', { revoked_at: '2026-02-01T00:00:00Z' }),
    ];
    expect(eligibleWitnesses(people, view, 1, 'jonas').map(({ id }) => id)).toEqual(['ruth']);
  });

  it('lists what is missing: people for dual control, and a reason while online', () => {
    expect(missingToStartCeremony(form, { witnesses: 1 }, LOOK)).toBeUndefined();
    expect(missingToStartCeremony({ ...form, witnesses: [] }, { witnesses: 1 }, LOOK)).toMatch(/1 more witness/u);
    expect(missingToStartCeremony({ ...form, operator: '' }, { witnesses: 1 }, LOOK)).toMatch(/Select an operator/u);
    expect(missingToStartCeremony({ ...form, operator: '', witnesses: [] }, { witnesses: 0 }, LOOK)).toBeUndefined();
    expect(missingToStartCeremony(form, { witnesses: 1 }, { ...LOOK, off: false })).toMatch(/continuing online/u);
    expect(
      missingToStartCeremony({ ...form, why: 'no other laptop' }, { witnesses: 1 }, { ...LOOK, off: false }),
    ).toBeUndefined();
    expect(missingToStartCeremony(form, { witnesses: 1 }, null)).toBeDefined();
  });
});

describe("the register's labels", () => {
  const quorum = (reachable: number[], threshold = 3): Parameters<typeof describeQuorum>[0] => ({
    threshold,
    total: 5,
    verified: [1, 2, 3, 4, 5],
    reachable,
    quorums: 0,
    state: 'good',
    words: '',
  });

  it('show how many shares are available, and the effect of one more loss', () => {
    expect(describeQuorum(quorum([1, 2, 3]))).toBe('3 of 5 shares available and verified, 3 required: no spare shares');
    expect(describeQuorum(quorum([1, 2]))).toMatch(/1 more share is needed for recovery$/u);
    expect(describeQuorum(quorum([1, 2, 3, 4]))).toMatch(/1 spare share$/u);
  });

  it('distinguish an overdue verification from a failed one', () => {
    const opened = { which: 'newest', opens: true, at: '2020-01-01T00:00:00Z', strength: 'authenticated' } as const;
    expect(coverageLabel({ level: 'L4', state: 'bad', samples: [opened] }).shape).toBe('stale');
    expect(
      coverageLabel({
        level: 'L4',
        state: 'bad',
        samples: [
          { ...opened, which: 'oldest' },
          { ...opened, opens: false },
        ],
      }),
    ).toMatchObject({
      word: 'Does not decrypt',
      shape: 'failed',
    });
    expect(coverageLabel({ level: 'L4', state: 'good', samples: [] }).word).toBe('Decrypts');
    expect(coverageLabel({ level: null, state: 'none', samples: [] }).tone).toBe('grey');
  });

  it('show days overdue, and are never green for an unchecked share', () => {
    expect(formatCeremonyDueDate('2026-11-12T00:00:00Z', Date.parse('2026-11-21T00:00:00Z'))).toBe('9 days overdue');
    expect(formatCeremonyDueDate('2026-11-20T20:00:00Z', Date.parse('2026-11-21T00:00:00Z'))).toBe('due now');
    expect(formatCeremonyDueDate('2026-12-24T00:00:00Z', Date.parse('2026-11-21T00:00:00Z'))).toBe('24 Dec');
    for (const state of ['overdue', 'failed', 'never', 'away', 'revoked', 'uncommitted', 'lost'] as const)
      expect(shareStatusLabel({ state, last: null, next_due: null }, 0).tone).not.toBe('green');
  });
});

it('gives a green mark only to the expected bag with an intact seal', () => {
  const custody = Custody.parse({
    custodian: 'Ada',
    role: null,
    deputy: null,
    place: null,
    bag: 'B-1',
    seal: null,
    acknowledged_on: null,
  });
  expect(isBagInOrder({ custody, bag_found: 'B-1', seal: 'whole' })).toBe(true);
  expect(isBagInOrder({ custody, bag_found: 'B-2', seal: 'whole' })).toBe(false);
  expect(isBagInOrder({ custody, bag_found: 'B-1', seal: 'broken' })).toBe(false);
});

it('finds the recovery key among the sources of a secret', () => {
  expect(recoveryKeyIdOf(['env AMPORA_KEY', 'escrow ampora-master', 'prompt'])).toBe('ampora-master');
  expect(recoveryKeyIdOf(['prompt'])).toBeNull();
});
