import { expect, it } from 'vitest';
import { judgeRecord } from '../../../../electron/contract/judge-verification.ts';
import type {
  QuorumResult,
  SampleTest,
  ShareResult,
  VerifiedShare,
} from '../../../../electron/contract/key-register.ts';
import { checkGroupOf, identifySheet } from '../../../../electron/contract/sheet-lines.ts';

const share = (x: number | null, result: ShareResult): VerifiedShare => ({
  x,
  result,
  slot: null,
  label: 'sheet',
  generation: null,
  commitment: null,
  level: null,
  detail: '',
  custody: null,
  bag_found: null,
  seal: 'not-looked',
  photo: null,
  new_bag: null,
  new_seal: null,
  out_at: null,
  in_at: null,
});
const quorum = (state: QuorumResult['state']): QuorumResult => ({ state, detail: '', used: [] });
const backup = (verdict: SampleTest['verdict']): SampleTest => ({
  set: 'nas',
  which: 'newest',
  name: 'mill.age',
  kind: 'age',
  verdict,
  strength: 'authenticated',
  detail: '',
  sample_sha256: null,
});
const RIGHT = [share(1, 'match'), share(2, 'match')];
const STRAY = share(null, 'no-match');

it.each<[string, Partial<Parameters<typeof judgeRecord>[0]>, string]>([
  ['a quorum that decrypts', { ok: true, proofs: [backup('opens')] }, 'passed'],
  ['a quorum whose key is in doubt', { ok: true, doubts: ['Another key was used.'] }, 'inconclusive'],
  ['an unavailable backup', { proofs: [backup('opens'), backup('cannot-tell')] }, 'inconclusive'],
  ['a backup that refuses the key', { proofs: [backup('cannot-tell'), backup('refused')] }, 'failed'],
  ['too few shares', { shares: RIGHT.slice(1), quorum: quorum('none') }, 'inconclusive'],
  ['too few shares and a stray sheet', { shares: [share(1, 'match'), STRAY], quorum: quorum('none') }, 'inconclusive'],
  ['a stray sheet alone', { shares: [STRAY], quorum: null }, 'inconclusive'],
  ['a share that has changed', { shares: [...RIGHT, share(3, 'no-match')] }, 'failed'],
  ['a corrupt share file', { shares: [...RIGHT, share(null, 'unreadable')] }, 'failed'],
  ['shares that make another key', { quorum: quorum('mismatch') }, 'failed'],
  ['an unsplit key that cannot be read', { shares: [], quorum: quorum('none') }, 'failed'],
])('judges %s', (_, found, result) => {
  expect(judgeRecord({ ok: false, shares: RIGHT, quorum: quorum('match'), proofs: [], ...found })).toBe(result);
});

it('recognises a sheet whether it was typed or photographed', () => {
  const first = '0a1b2c3d4e5f60718293';
  const second = 'a4b5c6d7e8f901122334';
  const line = (digits: string): string => `${digits.replace(/.{4}/gu, '$& ')} ${checkGroupOf(digits)}`;
  const photographed = identifySheet(`KIT-SIGNER:${'0'.repeat(33)}\n2-${first}${second}`);
  expect(photographed).not.toBeNull();
  expect(identifySheet(`Sheet 2\n1  ${line(first)}\n2  ${line(second)}`)).toBe(photographed);
  expect(identifySheet(`${line(first)}\n${line(second)}`.toUpperCase())).toBe(photographed);
  expect(identifySheet(`2-${second}${first}`)).not.toBe(photographed);
  expect(identifySheet(`W1 ${line(first)}`)).toBeNull();
});
