import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareCodeUnits } from '../../../../../electron/contract/compare-code-units.ts';
import { DEMO_ID } from '../../../../../electron/contract/demo.ts';
import type { RunSummary } from '../../../../../electron/contract/run/summary.ts';
import { listDueExercises } from '../../../../../electron/engine/data-folder/exercises/due-exercises.ts';
import { judgeHome, toHomeView } from '../../../../../electron/engine/features/status/home-view.ts';
import { selectLatestRuns } from '../../../../../electron/engine/recovery/run/manager/latest-runs.ts';
import { loadRunbook } from '../../../../support/load-runbook.ts';
import { openLab, step } from '../../../../support/run-lab.ts';

const EXERCISES = `drills:
  - { title: Restore, kind: rehearsal, every: 30d }
  - { title: Talk, kind: tabletop, every: 90d }
`;
const NOW = Date.parse('2027-01-01T00:00:00Z');

const finishedRun = fc.record({
  runbook: fc.constantFrom('book', 'book', DEMO_ID),
  mode: fc.constantFrom('live', 'rehearsal', 'tabletop'),
  state: fc.constantFrom('succeeded', 'aborted'),
  achieved_s: fc.option(fc.nat(100), { freq: 2 }),
  hasLeftSomething: fc.boolean(),
  daysAgo: fc.nat(300),
});

describe('the latest runs', () => {
  it('give the same Home as all runs', async () => {
    const lab = openLab();
    const body = step('a', 'kind: run\nrun: ["true"]');
    await lab.drive(body);
    const runbooks = [loadRunbook(lab.write(body, EXERCISES))];
    const [real] = lab.runs.summaries();
    if (real === undefined) throw new Error('The run is missing.');
    const home = (given: readonly RunSummary[]) => {
      const runs = given.toSorted((a, b) => compareCodeUnits(b.id, a.id));
      const judged = judgeHome({
        snapshotOf: () => ({ latest: null }),
        comparisonsOf: () => ({ acceptances: new Map(), load: () => null }),
        settledRebuilds: [],
        nightlyRehearsals: () => [],
        storedFindings: () => [],
        serverFindings: () => [],
        firstSeen: new Map(),
        missingBackups: () => [],
        runbooks,
        runs,
        drills: listDueExercises(runbooks, runs, NOW),
        examples: { hidden: true, runbooks: [] },
        readiness: new Map(),
        dead: [],
        findings: [],
        marks: [],
        now: NOW,
      });
      return toHomeView(judged);
    };
    await fc.assert(
      fc.property(fc.array(finishedRun, { maxLength: 80, size: 'max' }), (drawn) => {
        const runs = drawn.map(
          ({ runbook, mode, state, achieved_s, hasLeftSomething, daysAgo }, place): RunSummary => ({
            ...real,
            id: `run-${place}`,
            runbook: { id: runbook, sha256: '' },
            mode,
            state,
            rto: { ...real.rto, achieved_s },
            finished_at: new Date(NOW - daysAgo * 86_400_000).toISOString(),
            ...(hasLeftSomething ? { left_behind: ['a server'] } : {}),
          }),
        );
        expect(home(selectLatestRuns(runs))).toEqual(home(runs));
      }),
    );
  });

  it('are updated for a run when it begins and when it ends', async () => {
    const lab = openLab();
    const body = step('a', 'kind: run\nrun: [sleep, "0.01"]');
    await lab.drive(body);
    expect(lab.runs.latestSummaries()).toHaveLength(1);
    const second = await lab.drive(body);
    const open = await lab.drive(
      step('b', 'kind: decide\nquestion: Which?\nas: way\noptions: { left: { label: Left } }'),
    );
    expect(lab.runs.latestSummaries().map(({ id }) => id)).toEqual(
      expect.arrayContaining([second.run.id, open.run.id]),
    );
  });
});
