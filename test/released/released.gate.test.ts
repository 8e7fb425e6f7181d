/**
 * The data folder, runbooks and answers files of every release must still open, with the same JSON output.
 * Each folder next to this file was written by `record-release.ts` in the release that it is named after.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import { readShown } from './shipped.ts';
import { HARBOUR, VIEWS } from './views.ts';
import { whatIsGone } from './what-is-gone.ts';

const RELEASES = releasesWith('views.json');
const Views = z.object({
  at: z.iso.datetime(),
  views: z.record(z.string(), z.object({ status: z.int(), said: z.unknown() })),
});

it('has every release', () => {
  expect(RELEASES).toEqual(
    expect.arrayContaining(['f91b718', '85f2703', 'f909ba3', '56d4f55', 'af35d23', '567724a', '5895efd', '4b76817']),
  );
});

describe.each(RELEASES)('release %s', (release) => {
  const read = (name: string): unknown => readRecorded(release, name);
  const { at, views } = Views.parse(read('views.json'));
  let home: string;

  /** Sets the data folder through the environment, which that release supported. */
  const call = (...argv: string[]): Promise<CommandOutput> =>
    callCommand(
      { env: { PATH: process.env['PATH'] ?? '', BLACKSTART_DATA: join(home, 'data'), ...HARBOUR }, cwd: home },
      ...argv,
    );
  const good = async (...argv: string[]): Promise<CommandOutput> => {
    const said = await call(...argv);
    expect(said.status, `${argv.join(' ')}\n${said.stdout}${said.stderr}`).toBe(0);
    return said;
  };

  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'released-'));
    unpackHome(release, 'home', home);
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));
  afterEach(() => {
    vi.useRealTimers();
  });

  it('a runbook with every block and field of the format still loads', async () => {
    const path = join(import.meta.dirname, release, 'every-block.runbook.md');
    const { steps, checks } = readShown((await good('runbook', 'show', path, '--json')).stdout);
    const written = readFileSync(path, 'utf8');
    expect(Object.keys(steps)).toHaveLength(written.match(/^```yaml step$/gmu)?.length ?? 0);
    expect(checks).toHaveLength(written.match(/^```yaml check$/gmu)?.length ?? 0);
  });

  it.each(Object.entries(VIEWS))('its data folder still returns the same information: %s', async (name, argv) => {
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'] }); // Ages and due dates depend on the recording date.
    const { status, stdout, stderr } = await call(...argv, '--json');
    expect(status, stderr).toBe(views[name]?.status);
    expect(whatIsGone(views[name]?.said, JSON.parse(stdout.replaceAll(home, '‹home›')))).toEqual([]);
  });

  it('its answers file completes its own runbook', async () => {
    await good('rehearse', 'ferry.runbook.md', '--operator', 'mara-lind', '--answers', 'answers.yaml');
  });

  // These are the commands on the custodian cards of the first three releases.
  it('its shares reconstruct its key, and its exported commitments still verify them', async () => {
    await good(
      'escrow',
      'verify',
      '--key',
      'safe-key',
      '--shares',
      'shares/2.share',
      'shares/3.share',
      '--device-passphrase-env',
      'HARBOUR',
    );
    await good('escrow', 'verify-share', '--share', 'shares/2.share', '--commitments', 'commitments.txt');
  });
});
