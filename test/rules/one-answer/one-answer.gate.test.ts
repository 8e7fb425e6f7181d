// @needs sqlite3
/** The rule "One answer": no view is better than the worst that is known, and none is worse than a sound system. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Grade } from '../../../electron/contract/results.ts';
import { recordNewSite } from '../../../electron/engine/recovery/incident/new-sites.ts';
import type { CommandResult } from '../../integration/command-line.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { Atlas } from './atlas.ts';
import { INPUTS, type Input, type Question } from './inputs.ts';
import {
  type Answer,
  BACKUP_VIEWS,
  NORMAL_VIEWS,
  ofHeadline,
  ofStatus,
  readLastRun,
  RECOVERY_VIEWS,
  REHEARSAL_VIEWS,
  type View,
} from './views.ts';

useCheapScryptStandIn();

const WORST_FIRST: readonly Grade[] = ['failed', 'inconclusive', 'passed'];
const RECOVER = ['recover', 'atlas', '--incident-start', 'now', '--proceed-not-ready', 'No other backup exists'];
const BY = { by: 'Kim', reason: 'Customers are waiting' };

function expectTrue({ atBest }: Input, name: string, question: Question, { grade, shown }: Answer): void {
  const best = atBest[question];
  const allowed = best === undefined ? ['passed'] : WORST_FIRST.slice(0, WORST_FIRST.indexOf(best) + 1);
  expect.soft(allowed, `${name} shows: ${shown.slice(0, 600)}`).toContain(grade);
}

describe.each(Object.entries(INPUTS))('if %s', (_, input) => {
  const atlas = new Atlas();
  const isAboutBackups = input.answer === undefined && input.isTimeStated === undefined;
  beforeAll(() => atlas.add(input));
  beforeEach(() => atlas.reset());
  afterAll(() => atlas.cli.remove());

  async function expectViews(views: readonly View[]): Promise<void> {
    for (const view of views) expectTrue(input, view.name, view.question, await view.read(atlas));
  }

  /** The operator overrides a restore that has failed, because that is the way to the most flattering result. */
  function run(...argv: string[]): Promise<CommandResult> {
    const override = [{ do: 'override', ...BY }];
    const failures = { works: [{ do: input.answer ?? 'override', ...BY }] };
    if (input.restores === undefined) Object.assign(failures, { site: override, places: override });
    const answers = atlas.cli.write('answers.yaml', JSON.stringify({ failures }));
    return atlas.cli.run(...argv, '--operator', 'Kim', '--answers', answers);
  }

  it.runIf(isAboutBackups)('the views of the backup agree', async () => {
    await atlas.passNight(input.night);
    await expectViews(BACKUP_VIEWS);
  });

  it('the views of a rehearsal agree', async () => {
    await atlas.passNight(input.night);
    if (input.isTestedFirst) await atlas.cli.run('ready', 'atlas');
    const ended = await run('rehearse', 'atlas');
    expectTrue(input, 'the exit status', 'service', ofStatus(ended));
    expectTrue(input, 'the terminal', 'test', ofHeadline(ended.stdout));
    if (input.isTimeStated) {
      const { id } = await readLastRun(atlas);
      await atlas.askWindow('run.date-data', { run: id, as_of: '20 min ago', by: 'Pat' });
    }
    await expectViews(REHEARSAL_VIEWS);
  });

  it('the views of a recovery agree', async () => {
    await atlas.passNight(input.night);
    if (input.isTestedFirst) await atlas.cli.run('ready', 'atlas');
    const ended = await run(...RECOVER, '--restore-point', 'latest');
    expectTrue(input, 'the exit status', 'service', ofStatus(ended));
    expectTrue(input, 'the terminal', 'service', ofHeadline(ended.stdout));
    if (input.isTimeStated)
      await atlas.mustRun(
        'incident',
        'correct',
        'last',
        '--data-as-of',
        '20 min ago',
        '--reason',
        'A guess',
        '--by',
        'Pat',
      );
    await expectViews(RECOVERY_VIEWS);
  });

  it.runIf(isAboutBackups)('the views of the first backup after a recovery agree', async () => {
    expect(await run(...RECOVER)).toMatchObject({ status: 0 });
    const { id, incident } = await readLastRun(atlas);
    const site = { rebuild: id, incident: incident?.id ?? '', system: 'atlas', address: 'laptop', has_backups: true };
    await atlas.record(({ journal }) => recordNewSite(journal, site, { dns: [], paused: [], comparison: null }));
    await atlas.passNight(input.night, { isSettled: false });
    await expectViews(NORMAL_VIEWS);
  });
});
