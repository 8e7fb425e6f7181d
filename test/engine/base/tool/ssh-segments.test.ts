/** Tests the format in which a remote command gets a stream, against the script that unpacks it on the host. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toSegments } from '../../../../electron/engine/base/tool/ssh/segments.ts';

const FEED_INPUT = readFileSync(new URL('../../../../electron/engine/base/tool/ssh/feed-input.sh', import.meta.url));
const ROWS = Buffer.from(Array.from({ length: 90_000 }, (_, id) => `${id}\tcustomer ${id % 97}\tshipped\n`).join(''));

async function encode(chunks: Parameters<typeof toSegments>[0], shouldCompress: () => boolean): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of toSegments(chunks, shouldCompress)) parts.push(Buffer.from(part));
  return Buffer.concat(parts);
}

/** Returns what the program has read up to EOF, or null if it was stopped instead. */
function decode(input: Buffer): Buffer | null {
  const state = mkdtempSync(join(tmpdir(), 'segments-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  const script = `state=$0 FRAMING=segments; mkfifo "$state/input"
    stop() { rm "$state/input"; }
    ${FEED_INPUT.toString()}
    cat "$state/input"; test -p "$state/input"`;
  const { status, stdout } = spawnSync('sh', ['-c', script, state], { input, maxBuffer: Infinity });
  return status === 0 ? stdout : null;
}

describe.runIf(process.platform === 'linux')('the segments of a stream', () => {
  it('arrive unchanged while the line changes its speed', async () => {
    const chunks = [ROWS, Buffer.of(), randomBytes(2_200_000), ROWS.subarray(7), Buffer.from('end\n')];
    let count = 0;
    const encoded = await encode(chunks, () => (count += 1) % 3 !== 0);
    expect(decode(encoded)?.equals(Buffer.concat(chunks))).toBe(true);
    expect(decode(await encode([], () => true))).toEqual(Buffer.of());
  });

  it('are compressed only on a slow line, and only if they can be', async () => {
    const random = randomBytes(1_500_000);
    expect((await encode([ROWS], () => true)).length).toBeLessThan(ROWS.length / 4);
    expect((await encode([ROWS], () => false)).includes(ROWS.subarray(0, 100_000))).toBe(true);
    expect((await encode([random], () => true)).equals(await encode([random], () => false))).toBe(true);
  });

  it('are no longer compressed if the line never makes them wait', async () => {
    const zeros = Buffer.alloc(1024 * 1024);
    const kinds = new Set<string>();
    for await (const part of toSegments(Array<Buffer>(100).fill(zeros), () => true))
      if (part.length < 30) kinds.add(Buffer.from(part).toString().split(/\s/u)[0] ?? '');
    expect([...kinds]).toEqual(['gzip', 'raw', 'end']);
  });

  it.each([true, false])('never end in EOF after a cut (compressed: %s)', async (isSlow) => {
    const encoded = await encode([ROWS], () => isSlow);
    for (const length of [0, 5, 1000, encoded.length - 4, encoded.length - 1])
      expect(decode(encoded.subarray(0, length))).toBeNull();
  });

  it('do not wait for a source that pauses', async () => {
    const received = Promise.withResolvers<void>();
    async function* source(): AsyncGenerator<Buffer> {
      yield Buffer.from('COMMIT;');
      await received.promise;
    }
    const parts: string[] = [];
    for await (const part of toSegments(source(), () => false)) {
      parts.push(Buffer.from(part).toString());
      received.resolve();
    }
    expect(parts).toEqual(['raw 7 1\n', 'COMMIT;', 'end\n']);
  });
});
