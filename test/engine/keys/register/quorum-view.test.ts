/** Tests that users see the quorum status as a sentence, while the JSON keeps its released values. */
import { expect, it } from 'vitest';
import { quorumSentences } from '../../../../electron/engine/keys/register/quorum-view.ts';

const some = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

it.each([
  [5, 5, 'The key can still be reconstructed if 2 shares are lost'],
  [4, 3, 'Only 3 are currently available because a custodian is away. There are no spare shares until they return'],
  [3, 3, 'If one is lost, recovery is impossible'],
  [4, 1, 'Too many custodians are away: 1 share is currently available'],
  [2, 2, 'Verify 1 more'],
])('says what %i verified and %i reachable shares of a 3 of 5 split mean', (verified, reachable, meaning) => {
  const quorum = { threshold: 3, total: 5, verified: some(verified), reachable: some(reachable) };
  expect(quorumSentences({ ...quorum, quorums: 0, state: 'good', words: '' })).toBe(
    `${verified} of 5 shares are verified (3 required). ${meaning}`,
  );
});

it('does not ask for another share if none is left', () => {
  const quorum = { threshold: 3, total: 5, verified: [4, 5], reachable: [4, 5], gone: [1, 2, 3] };
  expect(quorumSentences({ ...quorum, quorums: 0, state: 'bad', words: '' })).toMatch(/Too few are left/u);
});
