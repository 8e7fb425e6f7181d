/**
 * Backward compatibility tests for commands and options, exit codes, JSON output, runbooks, answers files and data
 * folders. Each folder next to this file was written by `record-release.ts` in the release that it is named after.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { commandFolder } from '../support/command-folder.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import { CommandShape, describeReleased } from './describe-commands.ts';
import { missingIn, readFormerChecks, readGaps, readShown, Shipped } from './shipped.ts';
import { HARBOUR, VIEWS } from './views.ts';
import { whatIsGone } from './what-is-gone.ts';

const RELEASES = releasesWith('views.json');
const Views = z.object({
  at: z.iso.datetime(),
  views: z.record(z.string(), z.object({ status: z.int(), said: z.unknown() })),
  statuses: z.record(z.string(), z.int()),
});

/** A laptop that only the current code has used. All releases share it, and take over their runs on a copy. */
const newLaptop = commandFolder(HARBOUR);
const printed = new Map<string, string>();

/** The built-in runbooks are the same for every release, so each is loaded only once. */
async function showShipped(id: string): Promise<string> {
  const known = printed.get(id);
  if (known !== undefined) return known;
  const { status, stdout, stderr } = await newLaptop.run(
    'runbook',
    'show',
    id,
    '--json',
    '--runbooks',
    join(ROOT, 'runbooks'),
  );
  expect(status, stderr).toBe(0);
  printed.set(id, stdout);
  return stdout;
}

beforeAll(async () => {
  const enrolled = await newLaptop.run(
    'people',
    'enroll',
    'Mara Lind',
    '--role',
    'operator',
    '--passphrase-env',
    'HARBOUR',
  );
  expect(enrolled.status, enrolled.stderr).toBe(0);
});
afterAll(() => newLaptop.remove());

it('has every release', () => {
  expect(RELEASES).toEqual(expect.arrayContaining(['f91b718', '85f2703', 'f909ba3', '56d4f55', 'af35d23', '567724a']));
});

describe.each(RELEASES)('release %s', (release) => {
  const read = (name: string): unknown => readRecorded(release, name);
  const { at, views, statuses } = Views.parse(read('views.json'));
  const shipped = z.array(Shipped).parse(read('shipped.json'));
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

  it('every command still exists, with its options and their arguments', () => {
    const gone = z
      .array(CommandShape)
      .parse(read('commands.json'))
      .flatMap((then) => brokenBy(then, describeReleased(then)));
    expect(gone).toEqual([]);
  });

  it('every npm script still exists', () => {
    const { scripts } = z
      .object({ scripts: z.record(z.string(), z.string()) })
      .parse(JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')));
    expect(
      z
        .array(z.string())
        .parse(read('scripts.json'))
        .filter((name) => !(name in scripts)),
    ).toEqual([]);
  });

  it('shipped runbooks have their parameters, secrets, checks and injects, and need nothing new', async () => {
    const gone: string[] = [];
    for (const then of shipped) {
      const shown = await showShipped(then.id);
      const now = readShown(shown);
      gone.push(...missingIn(then, { ...now, checks: [...now.checks, ...readFormerChecks(shown)] }));
    }
    expect(gone).toEqual([]);
  });

  it('the known gaps of shipped runbooks are listed as they were', async () => {
    const { stdout } = await good('finding', 'list', '--json', '--runbooks', join(ROOT, 'runbooks'));
    expect(readGaps(stdout)).toEqual(read('gaps.json'));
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

  it('commands exit with the statuses that scripts rely on', async () => {
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'] });
    const now: Record<string, number> = {};
    for (const line of Object.keys(statuses)) now[line] = (await call(...line.split(' '))).status;
    expect(now).toEqual(statuses);
  });

  it('its answers file completes its own runbook, and answers by ID complete the shipped ones', async () => {
    await good(
      'run',
      'ferry.runbook.md',
      '--mode',
      'rehearsal',
      '--operator',
      'mara-lind',
      '--answers',
      'answers.yaml',
    );
    for (const [id, params] of [
      ['veza-pre-recovery', []],
      ['kredete-database-failover', ['primary_host=primary.example', 'standby_host=standby.example']],
    ] as const) {
      // Since 85f2703, veza-pre-recovery is a part of another runbook and is no longer listed separately.
      const then = shipped.find((one) => one.id === id);
      if (then === undefined && id === 'veza-pre-recovery') continue;
      writeFileSync(join(home, 'table.yaml'), answersFor(then));
      await good(
        'run',
        id,
        '--runbooks',
        join(ROOT, 'runbooks'),
        '--mode',
        'tabletop',
        '--answers',
        'table.yaml',
        ...params.flatMap((param) => ['--param', param]),
      );
    }
  });

  it('its unfinished recovery resumes, here and on another laptop', async () => {
    const run = z.object({ run: z.object({ id: z.string() }) }).parse(views['run']?.said).run.id;
    writeFileSync(
      join(home, 'rest.yaml'),
      'confirmations: { bell: { note: All six are on board, checklist: true } }\n',
    );
    const goOn = async (id: string, ...where: string[]): Promise<unknown> => {
      const { status, stdout, stderr } = await call(
        'resume',
        id,
        '--operator',
        'mara-lind',
        '--answers',
        'rest.yaml',
        '--json',
        ...where,
      );
      expect(status, stderr).toBe(5); // The harbour master must approve interactively.
      return JSON.parse(stdout);
    };
    const further = {
      run: {
        steps: expect.arrayContaining([
          expect.objectContaining({ id: 'bell', state: 'succeeded' }),
          expect.objectContaining({ id: 'leave', state: 'waiting' }),
        ]),
      },
    };
    expect(await goOn(run)).toMatchObject(further);
    const other = ['--data-dir', join(home, 'other')];
    cpSync(newLaptop.data, join(home, 'other'), { recursive: true });
    const taken = await call(
      'takeover',
      'unfinished.zip',
      '--operator',
      'mara-lind',
      '--reason',
      'The first laptop is wet',
      '--use-bundle-runbook',
      'It is our own',
      '--accept-unknown-laptop',
      'It is our own',
      '--param',
      `bookings=${join(home, 'bookings.csv')}`,
      ...other,
    );
    expect(taken.status, taken.stderr).toBe(5);
    expect(await goOn('last', ...other)).toMatchObject(further);
    await good('record', 'verify');
  });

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

/** A command may accept more than before, but it must not accept less or require more. */
function brokenBy(then: CommandShape, now: CommandShape | undefined): string[] {
  if (now === undefined) return [`${then.words}: gone`];
  const asked = now.options
    .filter(
      ({ long, mandatory }) => mandatory && !then.options.some((option) => option.long === long && option.mandatory),
    )
    .map(({ long }) => `${then.words} ${long}: is asked for now`);
  const needed = (shape: CommandShape): number => shape.arguments.filter(({ required }) => required).length;
  const taken = (shape: CommandShape): number =>
    shape.arguments.some(({ many }) => many) ? Infinity : shape.arguments.length;
  const words = needed(now) > needed(then) || taken(now) < taken(then) ? [`${then.words}: takes other words`] : [];
  return [
    ...asked,
    ...words,
    ...then.options.flatMap((option) => {
      const same = now.options.find(({ long }) => long === option.long);
      if (same === undefined) return [`${then.words} ${option.long}: gone`];
      const choices = (option.choices ?? []).filter(
        (choice) => same.choices !== null && !same.choices.includes(choice),
      );
      const takes = same.value === option.value || (option.value !== 'optional' && same.value === 'optional');
      return [
        ...(takes && [null, same.short].includes(option.short) && (same.many || !option.many)
          ? []
          : [`${then.words} ${option.long}: is written otherwise`]),
        ...choices.map((choice) => `${then.words} ${option.long} ${choice}: gone`),
      ];
    }),
  ];
}

/** Mentions every step, because an answers file with an unknown step ID is rejected. */
function answersFor(then: Shipped | undefined): string {
  const steps = Object.entries(then?.steps ?? {});
  const decisions = Object.fromEntries(
    steps.flatMap(([id, kind]) => (kind.startsWith('decide: ') ? [[id, kind.split(' ')[1]]] : [])),
  );
  const failures = Object.fromEntries(
    steps.map(([id]) => [id, [{ do: 'override', reason: 'Said at the table', by: 'Mara Lind' }]]),
  );
  return JSON.stringify({ decisions, failures });
}
