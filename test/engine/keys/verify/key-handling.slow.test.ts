import { describe, expect, it } from 'vitest';
import { KnownAnswer } from '../../../../electron/contract/known-answer.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { testKnownAnswer, toSample } from '../../../../electron/engine/keys/verify/known-answer.ts';
import { listOwnChildren, type OwnChild } from '../../../support/own-children.ts';

/** The tests search for this marker in every encoding in which a key could leak. */
const MARKER = 'MARKER-key-4711-correct-horse';
const forms = ['utf8', 'hex', 'base64', 'base64url'] as const;
const found = (text: string): boolean =>
  forms.some((form) => text.includes(Buffer.from(MARKER).toString(form).replace(/=+$/u, '')));

/** A key derivation that is slow enough to inspect the child while it runs (scrypt with 2¹⁷ × 8). */
const SLOW = KnownAnswer.parse({
  kind: 'aead',
  alg: 'aes-256-gcm',
  encoding: 'hex',
  key: { kdf: 'scrypt', n: 2 ** 18, r: 8, p: 3, salt: 'salt' },
});
const SAMPLE = toSample(Buffer.from('00'.repeat(40)));

describe.runIf(process.platform === 'linux')('the key child process', () => {
  it('keeps the key out of its arguments and environment, and leaves no core dump', async () => {
    const before = new Set(listOwnChildren('known-answer-child').map((child) => child.pid));
    const proof = testKnownAnswer({ answer: SLOW, secret: Buffer.from(MARKER), samples: [SAMPLE], now: 0 });
    const seen: OwnChild[] = [];
    let done = false;
    void proof.finally(() => (done = true));
    while (!done) {
      seen.push(...listOwnChildren('known-answer-child').filter((child) => !before.has(child.pid)));
      await systemClock().sleep(20);
    }
    const verdict = await proof;
    expect(verdict.verdict).toBe('refused');
    const started = seen.filter((child) => child.argv.includes('node'));
    expect(started.length).toBeGreaterThan(0);
    expect(started.some((child) => found(child.argv) || found(child.environment))).toBe(false);
    expect(started.at(-1)).toMatchObject({ coreLimit: '0' });
    expect(
      started
        .at(-1)
        ?.environment.replaceAll('\0', '')
        .replace(/PWD=[^\0]*|_=[^\0]*|OLDPWD/gu, ''),
    ).not.toContain('PATH=');
    expect(listOwnChildren('known-answer-child').filter((child) => !before.has(child.pid))).toEqual([]);
    expect(found(JSON.stringify(verdict))).toBe(false);
  });

  it('exits when the request is cancelled', async () => {
    const before = new Set(listOwnChildren('known-answer-child').map((child) => child.pid));
    const stop = new AbortController();
    const proof = testKnownAnswer(
      { answer: SLOW, secret: Buffer.from(MARKER), samples: [SAMPLE], now: 0 },
      { signal: stop.signal },
    );
    const born = (): boolean => listOwnChildren('known-answer-child').some((child) => !before.has(child.pid));
    while (!born()) await systemClock().sleep(10);
    stop.abort();
    await expect(proof).rejects.toThrow();
    while (born()) await systemClock().sleep(10);
  });

  it('that does not respond is an error, never a verdict', async () => {
    await expect(
      testKnownAnswer(
        { answer: SLOW, secret: Buffer.from(MARKER), samples: [SAMPLE], now: 0 },
        { nodePath: '/bin/false' },
      ),
    ).rejects.toThrow('exited without a result');
    await expect(
      testKnownAnswer({ answer: SLOW, secret: Buffer.from(MARKER), samples: [SAMPLE], now: 0 }, { timeoutMs: 300 }),
    ).rejects.toThrow('exited without a result');
  });
});
