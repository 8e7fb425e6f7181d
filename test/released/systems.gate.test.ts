// @needs shellcheck
/**
 * Tests that a release's systems, snapshots, baselines, kit, recovery plan and audit pack still work. They were
 * recorded by `record-systems.ts`. Nothing here connects to production.
 */
import { KeysView } from '../../electron/contract/key-register.ts';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { takeLock } from '../../scripts/lock.mjs';
import { flipped } from '../support/damage.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import { missingIn, readShown } from './shipped.ts';
import { readLatestBaseline, readSnapshotContents } from './snapshot-contents.ts';
import {
  inSystems,
  JOBS,
  readAccess,
  RELEASES_WITH_CURRENT_KEYS,
  RecordedSystems,
  SYSTEM_VIEWS,
  SYSTEMS_HOME,
  SYSTEMS_LOCK,
  type SystemsLaptop,
  systemsLaptop,
} from './systems-home.ts';
import { whatIsGone } from './what-is-gone.ts';
import { subjectOfProject } from '../../electron/engine/platforms/compose/read/subject.ts';
import { subjectOfUnits } from '../../electron/engine/platforms/systemd/read/subject.ts';
import { JOBS_SUBJECT } from '../../electron/engine/platforms/jobs/read/subject.ts';
import { SERVER_SUBJECT } from '../../electron/engine/platforms/server/read/subject.ts';
import { capabilitiesOf, PROTOCOL } from '../../electron/engine/snapshots/sources/script/read-script.ts';
import { SystemRow } from '../../electron/contract/home.ts';

const RELEASES = releasesWith('systems.json');
const Checks = z.object({ checks: z.array(z.object({ id: z.string(), outcome: z.string(), summary: z.string() })) });
const PlanStatus = z.looseObject({ state: z.string(), changes: z.array(z.object({ topic: z.string() })) });
const Systems = z.object({ systems: z.array(SystemRow) });
const Intact = z.array(z.looseObject({ problems: z.tuple([]) })).min(1);

/** Results of laxer rules expire, and the checks run again. */
const EXPIRED_RESULT = /^\.verdict: .* is "not-checked"$|^\.comparisons\.backup: .* is null$/u;

const SUBJECTS = {
  board: subjectOfProject({ compose: 'board' }),
  ledger: subjectOfUnits([]),
  [JOBS]: JOBS_SUBJECT,
  pantry: SERVER_SUBJECT,
};

/** These fields are sentences or ages, so only their types must stay. */
const FREE_FIELDS = new Set(['because', 'answer', 'fix', 'label', 'place', 'contents', 'before', 'after', 'lost_s']);

/** Fields of a system that its verdict has replaced. They were computed on output, and never stored. */
const REPLACED_FIELDS = new Set(['recoverable', 'state', 'why', 'takes_s']);
const WithReplacedFields = z.looseObject({ recoverable: z.string() });

function comparable(document: string): unknown {
  return JSON.parse(document, (key, value: unknown) => {
    const system = WithReplacedFields.safeParse(value).data;
    if (system !== undefined)
      return Object.fromEntries(Object.entries(system).filter(([name]) => !REPLACED_FIELDS.has(name)));
    return FREE_FIELDS.has(key) && typeof value !== 'object' ? typeof value : value;
  });
}

async function expectToPass({ call }: SystemsLaptop, runbook: string, ids: readonly string[]): Promise<void> {
  const { stdout, stderr } = await call('ready', runbook, ...ids.flatMap((id) => ['--only', id]), '--json');
  expect(stdout, stderr).not.toBe('');
  const { checks } = Checks.parse(JSON.parse(stdout));
  for (const id of ids) {
    const check = checks.find((one) => one.id === id);
    expect(check?.outcome, `${runbook} ${id}: ${check?.summary}`).toBe('pass');
  }
}

beforeAll(() => takeLock(SYSTEMS_LOCK), 0);

/** These releases called a key good that had decrypted only their own sample. The corrected verdict has its own test. */
const SAMPLE_VERDICT = /^\.(?:state|keys\[0\]\.(?:state|sets|matrix)|history\[0\]\.level)\b/u;

/** Their snapshot checks had other rules, so the views that show these results have changed. */
const RELEASES_WITH_EXPIRED_CHECKS = ['56d4f55', 'af35d23'];
const SHOWS_CHECKS = /^(?:status|systems|show .*)$/u;

it('has releases with snapshots', () => {
  expect(RELEASES).toEqual(expect.arrayContaining(['56d4f55', 'af35d23', '567724a', '5895efd', '4b76817']));
});

describe.each(RELEASES)('the systems of release %s', (release) => {
  const { at, views, runbooks, snapshots, baselines } = RecordedSystems.parse(readRecorded(release, 'systems.json'));
  const systems = Object.keys(snapshots);
  const hasExpiredChecks = RELEASES_WITH_EXPIRED_CHECKS.includes(release);
  const recordedViews = Object.entries(SYSTEM_VIEWS).filter(
    ([name]) => name in views && !(hasExpiredChecks && SHOWS_CHECKS.test(name)),
  );
  const laptop = systemsLaptop();
  const { call, good } = laptop;

  async function expectRecordedSnapshots(dataDir: string, system: string): Promise<void> {
    const now = await readSnapshotContents(dataDir, system, readFileSync(inSystems('key.txt'), 'utf8'));
    expect(now).toMatchObject(Intact.parse(snapshots[system]));
  }

  beforeAll(() => unpackHome(release, 'systems', SYSTEMS_HOME));
  afterAll(() => rmSync(SYSTEMS_HOME, { recursive: true, force: true }));
  beforeEach(() => {
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'] });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it.each(recordedViews)('its data folder still has every field and value: %s', async (name, argv) => {
    const { status, stdout, stderr } = await call(...argv, '--json');
    const isOutdatedPlan = name === 'plan' && PlanStatus.parse(JSON.parse(stdout)).state === 'outdated';
    expect(status, stderr).toBe(isOutdatedPlan ? 1 : views[name]?.status);
    const gone = whatIsGone(comparable(JSON.stringify(views[name]?.said)), comparable(stdout));
    const isExpired = release === 'af35d23' && name.startsWith('comparison ');
    const lasting = isExpired ? gone.filter((line) => !EXPIRED_RESULT.test(line)) : gone;
    expect(name === 'keys' ? lasting.filter((line) => !SAMPLE_VERDICT.test(line)) : lasting).toEqual([]);
  });

  it.runIf(hasExpiredChecks)('its systems are listed, and their snapshot checks must run again', async () => {
    const listed = Systems.parse(JSON.parse((await call('status', '--json')).stdout)).systems;
    expect(listed.map(({ system }) => system).toSorted()).toEqual(systems.toSorted());
    expect(listed.find(({ system }) => system === 'board')?.prerequisites.images.state).toBe('not-checked');
  });

  it('its ceremony, which decrypted only a sample, counts as a test of the shares and of no backup', async () => {
    const { stdout } = await call('keys', 'status', '--json');
    const { state, history, keys } = KeysView.omit({ ceremony: true }).parse(JSON.parse(stdout));
    expect([state, history[0]?.level]).toEqual(['warning', 'L3']);
    expect(new Set(keys.flatMap(({ matrix }) => matrix.map((cell) => cell.state)))).toEqual(new Set(['none']));
  });

  it.each(systems)('the snapshots of %s verify, and have all their files, secrets, objects and images', (system) =>
    expectRecordedSnapshots(inSystems('data'), system),
  );

  it.each(Object.entries(baselines))('the baseline of %s has all its measurements', (system, baseline) => {
    expect(readLatestBaseline(inSystems('data'), system)).toMatchObject(baseline);
  });

  it.each(runbooks)('$id compiles, is signed, and keeps its steps and parameters', async (then) => {
    const shown = await good('runbook', 'show', then.id, '--json');
    const now = readShown(shown);
    expect(JSON.parse(shown)).toMatchObject({ signature: { state: 'signed' } });
    expect(missingIn(then, now)).toEqual([]);
    expect(now.steps).toMatchObject(then.steps);
  });

  it.runIf(RELEASES_WITH_CURRENT_KEYS.includes(release)).each(Object.entries(SUBJECTS))(
    'the read-only key of %s has every capability that is needed today',
    (system, subject) => {
      const { script } = readAccess(system);
      const installed = /^capabilities='(.*)'$/mu.exec(script)?.[1]?.split(' ') ?? [];
      expect(capabilitiesOf(subject).filter((one) => !installed.includes(one))).toEqual([]);
      expect(script).toMatch(new RegExp(`^protocol='?${PROTOCOL}'?$`, 'mu'));
    },
  );

  it('its systems pass the linter', async () => {
    expect(JSON.parse(await good('runbook', 'lint', 'systems', '--json'))).toHaveProperty(
      'files.length',
      runbooks.length,
    );
  });

  it('its audit pack and plan verify on an empty data folder, and altered copies do not', async () => {
    const auditor = systemsLaptop({ BLACKSTART_DATA: inSystems('auditor') });
    const trust = ['--trust', 'kit/signer.vkey'];
    const pack = readFileSync(inSystems('audit.zip'));
    const plan = readFileSync(inSystems('plan.html'), 'utf8');
    writeFileSync(inSystems('altered-audit.zip'), flipped(pack, Math.floor(pack.length / 2)));
    writeFileSync(inSystems('altered-plan.html'), plan.replace('Tomas', 'Jonas'));
    for (const name of ['audit.zip', 'plan.html']) {
      await auditor.good('report', 'verify', name, ...trust);
      expect((await auditor.call('report', 'verify', `altered-${name}`, ...trust)).status, name).toBe(1);
    }
  });

  it('its credential file still opens the snapshots', () => expectToPass(laptop, 'board-rebuild', ['snapshot-keys']));

  it('its kit and two share sheets set up an empty data folder, after the first laptop is lost', async () => {
    for (const name of ['data', 'systems', 'backup-passphrase']) rmSync(inSystems(name), { recursive: true });
    const second = systemsLaptop({ BLACKSTART_DATA: inSystems('second') });
    await second.good('kit', 'setup', 'kit', '--trust', 'kit/signer.vkey');
    const opened = await second.good('kit', 'open', '--shares', 'sheets/typed-1.txt', 'sheets/typed-3.txt', '--json');
    // The second secret is the health script of the pantry.
    const secrets = existsSync(inSystems('kit/secrets/pantry')) ? 2 : 1;
    expect(JSON.parse(opened)).toMatchObject({ opened: { secrets, bad_shares: [] } });
    expect(await second.good('people', 'list', '--json')).toContain('kim-lee');
    for (const { id } of runbooks)
      expect(JSON.parse(await second.good('runbook', 'show', id, '--json'))).toHaveProperty(
        'signature.state',
        'signed',
      );
    for (const system of systems) {
      await expectRecordedSnapshots(inSystems('second'), system);
      await expectToPass(second, `${system}-rebuild`, ['snapshot-images', 'snapshot-config']);
    }
    await expectToPass(second, 'kiosk-rebuild', ['backup-menus', 'snapshot-keys', 'snapshot-tls']);
    for (const [system, baseline] of Object.entries(baselines))
      expect(readLatestBaseline(inSystems('second'), system)).toMatchObject(baseline);
    if (!existsSync(inSystems('kit/packed-backups'))) return;
    rmSync(inSystems('nas'), { recursive: true });
    // A backup that is only in the kit is verified with a warning.
    const only = ['--only', 'backup-notices', '--only', 'snapshot-backups'];
    const { stdout } = await second.call('ready', 'board-rebuild', ...only, '--json');
    expect(Checks.parse(JSON.parse(stdout)).checks).toContainEqual(
      expect.objectContaining({ id: 'backup-notices', outcome: 'warn' }),
    );
    expect(JSON.parse(await second.good('system', 'comparison', 'board', '--json'))).toMatchObject({
      comparisons: { backup: { rows: [{ part: 'files', result: 'matches' }] } },
    });
  });
});
