import { describe, expect, it } from 'vitest';
import { type NewActionItem, HotWash } from '../../../../electron/contract/after-action.ts';
import { EngineError } from '../../../../electron/contract/errors.ts';
import { type Clock, systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import {
  createImprovementPlan,
  readActionItems,
  ActionItems,
} from '../../../../electron/engine/audit-log/action-items/action-items.ts';
import { actionItemWarnings } from '../../../../electron/engine/audit-log/action-items/warnings.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { openLab, step, type RunLab } from '../../../support/run-lab.ts';
import { parseYamlOrThrow } from '../../../../electron/engine/base/files/read-yaml.ts';
import { readReport } from '../../../../electron/engine/reports/run-report/read-report.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { ReportManager } from '../../../../electron/engine/reports/run-report/reports.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { toReportActionItem } from '../../../../electron/engine/reports/run-report/report-action-item.ts';

useCheapScryptStandIn();

const BOOK = `${step('greet', 'kind: run\nbudget: 1m\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}
\`\`\`yaml findings
- { id: no-witness, title: Nobody looks on at night, severity: medium, owner: Jonas Weidmann, due: 2026-06-30 }
- { id: old-gap, title: Closed long ago, status: closed }
\`\`\`
`;
const FRONT = 'drills: [{ kind: rehearsal, title: Quarterly drill, every: 3mo }]';
const LATE: NewActionItem = {
  title: 'The key came late',
  severity: 'high',
  by: 'Ruth Adeyemi',
  description: 'Nobody knew the drawer',
  root_cause: 'No register',
  action: 'Keep a register',
  owner: 'Priya Raman',
  due: '2026-10-01',
};

interface Office {
  lab: RunLab;
  findings: ActionItems;
  run: string;
  clock: { day: string };
}

/** Sets up a finished run of a runbook with a known issue, and an adjustable date. */
async function openOffice(): Promise<Office> {
  const clock = { day: '2026-09-20' };
  const lab = openLab();
  const { run } = await lab.drive(BOOK, { front: FRONT, operator: 'jonas-weidmann' });
  const at: Clock = { ...systemClock(), now: () => Date.parse(`${clock.day}T12:00:00Z`) };
  const book = loadRunbook(lab.write(BOOK, FRONT));
  return {
    lab,
    run: run.id,
    clock,
    findings: new ActionItems({
      journal: lab.journal,
      people: lab.people,
      clock: at,
      runbooks: () => [book],
      run: (name) => lab.runs.view(name),
    }),
  };
}

function fault(work: () => unknown): EngineError {
  try {
    work();
  } catch (thrown) {
    if (thrown instanceof EngineError) return thrown;
    throw thrown;
  }
  throw new Error('it should have been refused');
}

describe('a finding', () => {
  it('is raised for a run by a named person, and gets an ID from its title', async () => {
    const { findings, run, lab } = await openOffice();
    const made = findings.raise({ ...LATE, run });
    expect(made).toMatchObject({
      id: 'the-key-came-late',
      runbook: 'book',
      run,
      status: 'open',
      source: 'raised',
      raised_by: 'Ruth Adeyemi',
      overdue_days: 0,
    });
    expect(findings.raise({ ...LATE, run }).id).toBe('the-key-came-late-2');
    expect(lab.events(run, 'finding.raised')).toHaveLength(2);
    expect(await verifyAuditLog(lab.dataDir)).toMatchObject({ ok: true });
  });

  it('is updated with a name and reason, and keeps its history', async () => {
    const { findings, run } = await openOffice();
    const { id } = findings.raise({ ...LATE, run });
    findings.change({ id, by: 'Priya Raman', reason: 'begun', set: { status: 'in-work' } });
    const changed = findings.change({
      id,
      by: 'Priya Raman',
      reason: 'the printer is slow',
      set: { due: '2026-11-01', owner: null },
    });
    expect(changed).toMatchObject({ status: 'in-work', due: '2026-11-01', owner: null });
    expect(toReportActionItem(changed).status, 'the released value in reports').toBe('in work');
    expect(changed.history.map(({ by, reason, fields }) => [by, reason, fields.length])).toEqual([
      ['Ruth Adeyemi', null, 8],
      ['Priya Raman', 'begun', 1],
      ['Priya Raman', 'the printer is slow', 2],
    ]);
    expect(changed.history[2]?.fields).toContainEqual({ field: 'due', was: '2026-10-01', now: '2026-11-01' });
  });

  it('of severity high is closed with the run that retested it, or with a reason of its own', async () => {
    const { findings, run, lab } = await openOffice();
    const { id } = findings.raise({ ...LATE, run });
    const close = { id, by: 'Ruth Adeyemi', reason: 'the register is there', set: { status: 'done' } } as const;
    expect(fault(() => findings.change(close))).toMatchObject({
      code: 'refused',
      message: expect.stringContaining('requires a retest'),
    });
    expect(fault(() => findings.change({ ...close, without_retest: '  ' })).code).toBe('refused');
    // Lowering the severity in the same change must not bypass the rule.
    expect(fault(() => findings.change({ ...close, set: { status: 'done', severity: 'low' } })).code).toBe('refused');
    expect(fault(() => findings.change({ ...close, set: { status: 'done', retest_run: run } })).message).toContain(
      'The action item was raised in run',
    );
    const { run: again } = await lab.drive(BOOK, { front: FRONT, operator: 'jonas-weidmann' });
    expect(findings.change({ ...close, set: { status: 'done', retest_run: again.id } })).toMatchObject({
      closed: true,
      retest_run: again.id,
    });
    const other = findings.raise({ ...LATE, run });
    expect(
      findings.change({ ...close, id: other.id, without_retest: 'the site is given up' }).history.at(-1),
    ).toMatchObject({ without_retest: 'the site is given up' });
    const low = findings.raise({ ...LATE, severity: 'low', run });
    expect(findings.change({ ...close, id: low.id }).closed).toBe(true);
  });

  it('is retested only by a successful run', async () => {
    const { findings, run, lab } = await openOffice();
    const { id } = findings.raise({ ...LATE, run });
    const { run: failed } = await lab.drive(step('fail', 'kind: run\nbudget: 1m\nrun: [sh, -c, "exit 3"]'), {
      operator: 'jonas-weidmann',
    });
    const retest = (by: string): EngineError =>
      fault(() => findings.change({ id, by: 'Ruth Adeyemi', reason: 'seen', set: { retest_run: by } }));
    expect(retest(failed.id).message).toContain('Only a finished run can be used as a retest');
    expect(retest('no-such-run').code).toBe('not-found');
    expect(
      fault(() => findings.change({ id, by: 'Ruth Adeyemi', reason: 'planned', set: { retest_drill: 'Yearly drill' } }))
        .hint,
    ).toContain('Quarterly drill');
    expect(
      findings.change({ id, by: 'Ruth Adeyemi', reason: 'planned', set: { retest_drill: 'Quarterly drill' } })
        .retest_drill,
    ).toBe('Quarterly drill');
  });

  it('needs a name, a reason, an actual change, and a run or runbook', async () => {
    const { findings, run, lab } = await openOffice();
    const { id } = findings.raise({ ...LATE, run });
    const entries = lab.journal.head.size;
    const change = (more: object): EngineError =>
      fault(() => findings.change({ id, by: 'Ruth Adeyemi', reason: 'why', set: { status: 'in-work' }, ...more }));
    expect(change({ by: ' ' }).code).toBe('usage');
    expect(change({ reason: ' ' }).code).toBe('usage');
    expect(change({ set: { status: 'open' } }).message).toContain('No changes were specified for the action item');
    expect(change({ id: 'the-key-came-lat' }).hint).toContain('the-key-came-late');
    expect(fault(() => findings.raise({ ...LATE }))).toMatchObject({ code: 'usage' });
    expect(fault(() => findings.raise({ ...LATE, runbook: 'buch' })).code).toBe('not-found');
    expect(fault(() => findings.raise({ ...LATE, run, runbook: 'other' })).code).toBe('refused');
    expect(fault(() => findings.raise({ ...LATE, run, id }))).toMatchObject({ code: 'refused' });
    expect(lab.journal.head.size).toBe(entries);
  });

  it('cannot be changed by a revoked person', async () => {
    const { findings, run, lab } = await openOffice();
    await lab.people.enroll({ name: 'Rita Gone', roles: ['witness'], passphrase: 'four quiet words here' });
    await lab.people.revoke('rita-gone');
    expect(fault(() => findings.raise({ ...LATE, run, by: 'Rita Gone' })).message).toContain('was revoked');
  });
});

describe('the improvement plan', () => {
  it('sorts by date, labels overdue items, and lists closed ones last', async () => {
    const { findings, run, clock, lab } = await openOffice();
    findings.raise({ ...LATE, run });
    findings.raise({ title: 'No date yet', severity: 'low', by: 'Ruth Adeyemi', run });
    clock.day = '2026-10-13';
    const { findings: all, open, overdue } = findings.plan();
    expect(all.map(({ id }) => id)).toEqual(['no-witness', 'the-key-came-late', 'no-date-yet', 'old-gap']);
    expect([open, overdue]).toEqual([3, 2]);
    expect(all[1]?.overdue_days).toBe(12);
    expect(actionItemWarnings(all)).toEqual([
      'Action item “The key came late” (high) is open, 12 days overdue; owner Priya Raman.',
      'Action item “No date yet” (low) is open, no due date; no owner.',
      '1 known issue in this runbook is unresolved: “Nobody looks on at night”.',
    ]);
    // A read-only view gives the same result.
    expect(
      createImprovementPlan(
        readActionItems(lab.journal),
        [loadRunbook(lab.write(BOOK, FRONT))],
        Date.parse('2026-10-13T12:00:00Z'),
      ).findings.map(({ id }) => id),
    ).toEqual(all.map(({ id }) => id));
  });

  it("includes a runbook's known gap once somebody updates it", async () => {
    const { findings, clock } = await openOffice();
    clock.day = '2026-07-02';
    expect(
      findings.change({
        id: 'book/no-witness',
        by: 'Ruth Adeyemi',
        reason: 'an alarm was bought',
        set: { status: 'in-work', due: '2026-08-01' },
      }),
    ).toMatchObject({ source: 'runbook', status: 'in-work', overdue_days: 0, run: null });
    expect(actionItemWarnings(findings.plan().findings)[0]).toContain(
      'is in progress, due 2026-08-01; owner Jonas Weidmann',
    );
  });

  it('includes the findings from a report verbatim', async () => {
    const { findings, run, lab } = await openOffice();
    const reports = new ReportManager(
      { reader: lab.journal, dataDir: lab.dataDir, clock: systemClock(), device: lab.journal.device.vkey },
      lab.people,
    );
    reports.complete(lab.runs.view(run), {
      by: 'Ruth Adeyemi',
      facts: {
        findings: [
          { id: 'from-report', title: 'Said in a report', severity: 'high', status: 'in progress', retest: 'drill Q4' },
        ],
      },
    });
    expect(findings.plan().findings.find(({ id }) => id === 'from-report')).toMatchObject({
      source: 'report',
      run,
      status: 'in-work',
      retest_drill: 'drill Q4',
    });
    const report = reports.read(lab.runs.view(run));
    expect(report.findings.find(({ id }) => id === 'from-report')).toMatchObject({
      status: 'in progress',
      retest: 'drill Q4',
    });
  });
});

describe('the report', () => {
  it('shows findings as of its revision, and is not outdated by later changes to them', async () => {
    const { findings, run, lab } = await openOffice();
    for (const [name, role] of [
      ['Jonas Weidmann', 'operator'],
      ['Ruth Adeyemi', 'witness'],
    ] as const)
      await lab.people.enroll({ name, roles: [role], passphrase: 'four quiet words here' });
    const record = { reader: lab.journal, dataDir: lab.dataDir, clock: systemClock(), device: lab.journal.device.vkey };
    const reports = new ReportManager(record, lab.people);
    const view = (): ReturnType<RunLab['runs']['view']> => lab.runs.view(run);
    const { id } = findings.raise({ ...LATE, run });
    findings.recordHotWash(run, 'Ruth Adeyemi', {
      went_well: 'The backup was whole',
      went_badly: 'The key came late',
      why: 'Nobody knew the drawer',
    });
    await reports.sign(view(), { person: 'ruth-adeyemi', role: 'witness', passphrase: 'four quiet words here' });
    findings.change({
      id,
      by: 'Priya Raman',
      reason: 'done',
      set: { status: 'done' },
      without_retest: 'the drawer is gone',
    });
    const frozen = readReport(record, view());
    expect(frozen.approval.revision.number).toBe(1);
    expect(frozen.findings.find((one) => one.id === id)).toMatchObject({
      status: 'open',
      owner: 'Priya Raman',
      due: '2026-10-01',
    });
    // An action item that is raised later is new content, so it starts the next revision.
    findings.raise({ ...LATE, title: 'Seen later', run });
    const draft = readReport(record, view());
    expect(draft.approval.revision.number).toBe(2);
    expect(draft.findings.map((one) => [one.id, one.status])).toEqual([
      ['no-witness', 'open'],
      ['old-gap', 'closed'],
      [id, 'done'],
      ['seen-later', 'open'],
    ]);
    for (const words of [
      'Debrief, recorded by Ruth Adeyemi',
      'The backup was whole',
      'Nobody knew the drawer',
      'Keep a register',
    ])
      expect(renderReport(draft, 'html')).toContain(words);
    expect(renderReport(draft, 'md')).toContain('What went well');
  });
});

describe('a hot wash', () => {
  it('is recorded with a name after a run, and keeps its history when corrected', async () => {
    const { findings, run } = await openOffice();
    expect(findings.hotWash(run)).toBeNull();
    findings.recordHotWash(run, 'Ruth Adeyemi', { planned: 'A restore in an hour' });
    expect(
      findings.recordHotWash(run, 'Priya Raman', { planned: 'A restore in two hours', why: 'the disk is slow' }),
    ).toMatchObject({ by: 'Priya Raman', earlier: 1, said: { planned: 'A restore in two hours' } });
    expect(fault(() => findings.recordHotWash(run, 'Ruth Adeyemi', {})).message).toContain('is empty');
    expect(fault(() => findings.recordHotWash(run, '', { why: 'x' })).code).toBe('usage');
    expect(fault(() => findings.recordHotWash('nothing', 'Ruth Adeyemi', { why: 'x' })).code).toBe('not-found');
  });

  it('is rejected for a run in progress', async () => {
    const { findings, lab } = await openOffice();
    const { run } = await lab.drive(step('ask', 'kind: manual\nbudget: 1m\nconfirm: Is it there?'), {
      operator: 'jonas-weidmann',
    });
    expect(fault(() => findings.recordHotWash(run.id, 'Ruth Adeyemi', { why: 'x' })).message).toContain(
      'after the run has finished',
    );
  });

  it('is read from an answers file that needs no other fields', () => {
    expect(parseYamlOrThrow(HotWash, 'went_well: |\n  All of it\n  and more\n', 'w.yaml')).toEqual({
      went_well: 'All of it\nand more',
    });
    expect(fault(() => parseYamlOrThrow(HotWash, 'colour: red\n', 'w.yaml'))).toMatchObject({
      code: 'refused',
      hint: expect.stringContaining('went_badly'),
    });
    expect(fault(() => parseYamlOrThrow(HotWash, 'a: [', 'w.yaml')).message).toContain('Invalid YAML');
  });
});
