import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { createPeople, type People } from '../../../../electron/engine/audit-log/people/people.ts';
import { verifyAuditLogInChild } from '../../../../electron/engine/audit-log/verify/verify-in-child.ts';
import type { LiveRun } from '../../../../electron/engine/recovery/run/manager/live-run.ts';
import { readRunFacts } from '../../../../electron/engine/reports/run-report/run-facts.ts';
import { finish, openLab, step, type LabOptions, type RunLab } from '../../../support/run-lab.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { TEXTS } from '../../../support/texts.ts';
import { lintPaths } from '../../../../electron/engine/runbooks/format/lint.ts';

useCheapScryptStandIn();

const drop = step(
  'drop',
  'kind: run\nrun: [touch, "{{run_dir}}/dropped"]\npoint_of_no_return: true\napprove: { by: [vp, dba], quorum: 2 }',
);
const gate = step('gate', 'kind: approve\nby: [vp]') + step('after', 'kind: run\nrun: ["true"]');
const roles = 'roles:\n  operator: { min: 1 }\n  vp: { approves: true }\n  dba: { approves: true }';

/** A data folder with four registered people. Encrypting their keys is slow by design, so it is only done once. */
const staffed = mkdtempSync(join(tmpdir(), 'bs-staff-'));
const copies: string[] = [];
afterAll(() => [staffed, ...copies].forEach((folder) => rmSync(folder, { recursive: true, force: true })));

beforeAll(async () => {
  const dataDir = join(staffed, 'data');
  const journal = openJournal({ dataDir, clock: systemClock() });
  await enrolAll(createPeople(journal));
  journal.close();
});

function openStaffed(options: LabOptions = {}): RunLab {
  const folder = mkdtempSync(join(tmpdir(), 'bs-run-'));
  copies.push(folder);
  cpSync(staffed, folder, { recursive: true });
  return openLab({ ...options, folder });
}

async function enrolAll(people: People): Promise<void> {
  await people.enroll({ name: 'Olga Operator', roles: ['operator', 'dba'], passphrase: 'olga olga olga' });
  await people.enroll({ name: 'Vera Vice', roles: ['vp'], passphrase: 'vera vera vera' });
  await people.enroll({ name: 'Dan Data', roles: ['dba'], passphrase: 'dan dan dan dan' });
  await people.enroll({ name: 'Nils Nobody', roles: ['operator'], passphrase: 'nils nils nils' });
}

async function waitingAt(
  lab: RunLab,
  body: string,
  mode: 'live' | 'rehearsal' = 'live',
): Promise<Awaited<ReturnType<RunLab['runs']['start']>>> {
  const path = lab.write(body, roles);
  const live = await lab.runs.start({ id: path, mode, params: {}, operator: 'olga-operator' }, 'auto');
  await live.whenIdle();
  return live;
}

describe('an approval', () => {
  it('needs a quorum of different people, none of them the operator, and is signed by each', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, drop);
    expect(live.view().steps[0]).toMatchObject({
      state: 'waiting',
      waiting_for: 'approval',
      approvals_needed: { quorum: 2, not_self: true },
    });
    const approve = (person: string, passphrase: string): Promise<unknown> =>
      lab.runs.executeCommand(live.id, { do: 'approve', step: 'drop', person, passphrase });
    await expect(approve('olga-operator', 'olga olga olga')).rejects.toThrow('cannot also approve');
    await expect(approve('nils-nobody', 'nils nils nils')).rejects.toThrow('is not authorised to approve');
    await expect(approve('vera-vice', 'wrong wrong')).rejects.toThrow('passphrase');
    await approve('vera-vice', 'vera vera vera');
    await expect(approve('vera-vice', 'vera vera vera')).rejects.toThrow('already');
    expect(live.view().steps[0]?.state).toBe('waiting');
    await approve('Dan Data', 'dan dan dan dan');
    await live.whenIdle();
    expect(live.view()).toMatchObject({ state: 'succeeded', steps: [{ state: 'succeeded' }] });
    expect(live.view().steps[0]?.human_s).toBeGreaterThan(0);
    expect((await verifyAuditLogInChild(lab.dataDir, { anchors: [] }, process.execPath)).problems).toEqual([]);
  });

  it('is followed by a checkpoint', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, gate);
    await lab.runs.executeCommand(live.id, {
      do: 'approve',
      step: 'gate',
      person: 'vera-vice',
      passphrase: 'vera vera vera',
    });
    await live.whenIdle();
    const reasons = [...lab.journal.events({ types: ['record.checkpoint'] })].map(({ data }) => data['reason']);
    expect(reasons).toEqual(expect.arrayContaining(['run.created', 'step.approved', 'run.finished']));
  });

  it('cannot be skipped, only granted, refused, deferred or routed around', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, gate);
    for (const how of ['skip', 'override', 'done'] as const)
      await expect(lab.runs.executeCommand(live.id, { do: how, step: 'gate', reason: 'hurry' })).rejects.toThrow(
        'approval',
      );
    await lab.runs.executeCommand(live.id, {
      do: 'refuse',
      step: 'gate',
      person: 'vera-vice',
      passphrase: 'vera vera vera',
      reason: 'not this backup',
    });
    await live.whenIdle();
    expect(live.view().steps[0]).toMatchObject({ state: 'failed', reason: 'Rejected by Vera Vice: not this backup' });
    await lab.runs.executeCommand(live.id, { do: 'retry', step: 'gate', reason: 'other backup' });
    expect(live.view().steps[0]).toMatchObject({ state: 'waiting', waiting_for: 'approval' });
    await lab.runs.executeCommand(live.id, {
      do: 'approve',
      step: 'gate',
      person: 'vera-vice',
      passphrase: 'vera vera vera',
    });
    await live.whenIdle();
    expect(live.state()).toBe('succeeded');
  });

  it('cannot be given once the run is over', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, gate);
    await lab.runs.executeCommand(live.id, { do: 'abort', reason: 'false alarm' });
    await live.whenIdle();
    await expect(
      lab.runs.executeCommand(live.id, {
        do: 'approve',
        step: 'gate',
        person: 'vera-vice',
        passphrase: 'vera vera vera',
      }),
    ).rejects.toThrow('aborted');
  });

  it('from an answers file is logged as unattended, and rejected in a live run', async () => {
    const lab = openStaffed();
    const answers = { approvals: { gate: [{ by: 'Vera Vice', credential_env: 'VERA' }] } };
    const env = { VERA: 'vera vera vera' };
    const drill = await lab.drive(gate, { front: roles, answers, env });
    expect(drill, drill.why).toMatchObject({ exit: 0 });
    expect(lab.events(drill.live.id, 'step.approved')[0]?.data).toMatchObject({ unattended: true, by: 'vera-vice' });
    const live = await lab.drive(gate, { front: roles, answers, env, mode: 'live', operator: 'olga-operator' });
    expect(live).toMatchObject({ exit: 5, state: 'waiting' });
    expect(live.why).toContain('second person');
  });

  const veraApproves = async (lab: RunLab, outage_at: string): Promise<LiveRun> => {
    const request = {
      id: lab.write(gate, roles),
      mode: 'live',
      params: {},
      operator: 'olga-operator',
      outage_at,
    } as const;
    const live = await lab.runs.start(request, 'auto');
    await lab.runs.executeCommand(live.id, {
      do: 'approve',
      step: 'gate',
      person: 'vera-vice',
      passphrase: 'vera vera vera',
    });
    return live;
  };

  it('by a person enrolled after the outage does not count live while an endorser is available', async () => {
    const lab = openStaffed();
    const earliest = lab.people.all().get('olga-operator')?.enrolled_at ?? '';
    await expect(veraApproves(lab, earliest)).rejects.toThrow('after the incident start');
    // It must still be rejected after the incident start is moved to before anyone was registered.
    lab.runs.correctOutageTime({
      run: 'last',
      outage_at: '2020-01-01 00:00',
      by: 'Vera Vice',
      reason: 'A guess',
    });
    await expect(
      lab.runs.executeCommand('last', {
        do: 'approve',
        step: 'gate',
        person: 'vera-vice',
        passphrase: 'vera vera vera',
      }),
    ).rejects.toThrow('after the incident start');
  });

  it('counts if everybody was registered after the outage, and the audit log notes that', async () => {
    const lab = openStaffed();
    const live = await veraApproves(lab, '2020-01-01T00:00:00Z');
    await live.whenIdle();
    expect(live.state()).toBe('succeeded');
    expect(live.runState.lookout.join()).toContain(
      'approved by Vera Vice, who was registered after the incident started',
    );
  });
});

describe('a point of no return', () => {
  it('requires the step ID to be typed', async () => {
    const lab = openStaffed();
    const live = await waitingAt(
      lab,
      step('drop', 'kind: run\nrun: ["true"]\npoint_of_no_return: true\nmodes: { rehearsal: skip }'),
    );
    expect(live.view().steps[0]).toMatchObject({ waiting_for: 'point-of-no-return', commands: [['true']] });
    await expect(lab.runs.executeCommand(live.id, { do: 'start', step: 'drop' })).rejects.toThrow('type its ID');
    await expect(lab.runs.executeCommand(live.id, { do: 'start', step: 'drop', typed_id: 'drp' })).rejects.toThrow(
      'type its ID',
    );
    await lab.runs.executeCommand(live.id, { do: 'start', step: 'drop', typed_id: 'drop' });
    await live.whenIdle();
    expect(live.state()).toBe('succeeded');
  });

  describe('in a rehearsal', () => {
    const body = step('drop', 'kind: run\nrun: [touch, "{{run_dir}}/{{db}}"]\npoint_of_no_return: true');
    const params = (more: string): string => `params:\n  db: { type: string, default: production${more} }`;
    const answers = { point_of_no_return: { drop: 'drop' } };
    /** Returns the files that the step's program created. */
    const touched = (lab: RunLab): string[] =>
      globSync('**/{production,scratch}', { cwd: lab.dataDir }).map((path) => basename(path));

    it('uses the rehearsal value', async () => {
      const lab = openLab();
      expect(await lab.drive(body, { front: params(', rehearsal: scratch'), answers })).toMatchObject({ exit: 0 });
      expect(touched(lab)).toEqual(['scratch']);
    });

    it('creates no run without a rehearsal value', async () => {
      const lab = openLab();
      await expect(lab.drive(body, { front: params(''), answers })).rejects.toMatchObject({ code: 'refused' });
      expect(lintPaths([lab.write(body, params(''))], { at: new Date() }).files[0]?.findings).toContainEqual(
        expect.objectContaining({ rule: 'rehearsal-hits-production', severity: 'error' }),
      );
      expect([lab.runs.list(), touched(lab)]).toEqual([[], []]);
    });

    it('never starts its program without a rehearsal value, even if the linter was bypassed', async () => {
      const lab = openLab({
        findRunbook(path) {
          const runbook = loadRunbook(path);
          delete runbook.front.params?.['db']?.rehearsal;
          return runbook;
        },
      });
      const done = await lab.drive(body, { front: params(', rehearsal: scratch'), answers });
      expect([lab.events(done.live.id, 'step.intent'), touched(lab)]).toEqual([[], []]);
      expect(done.step('drop').state).toBe('failed');
    });
  });
});

describe('a live run', () => {
  it('is not created without a registered operator, and a reason if it is unsigned or not ready', async () => {
    const lab = openStaffed({ signature: 'unsigned', readiness: 'NOT_READY' });
    const path = lab.write(gate, roles);
    const start = (more: Record<string, string>): Promise<unknown> =>
      lab.runs.start({ id: path, mode: 'live', params: {}, ...more }, 'auto');
    await expect(start({})).rejects.toMatchObject({ code: 'usage' });
    await expect(start({ operator: 'Olga Operator' })).rejects.toMatchObject({ code: 'waiting' });
    await expect(start({ operator: 'Olga Operator', acknowledge_unsigned: 'own copy' })).rejects.toMatchObject({
      code: 'waiting',
    });
    await expect(
      start({ operator: 'Mallory', acknowledge_unsigned: 'own copy', proceed_not_ready: 'no time' }),
    ).rejects.toThrow('is not registered on this laptop');
    expect(lab.runs.list()).toEqual([]);
    await start({ operator: 'Olga Operator', acknowledge_unsigned: 'own copy', proceed_not_ready: 'no time' });
    expect(lab.runs.list()[0]?.lookout).toEqual([
      expect.stringContaining('own copy'),
      expect.stringContaining('no time'),
    ]);
  });

  it("verifies the operator's passphrase if one is given", async () => {
    const lab = openStaffed();
    await expect(
      lab.runs.start(
        { id: lab.write(gate, roles), mode: 'live', params: {}, operator: 'olga-operator', passphrase: 'guess guess' },
        'step',
      ),
    ).rejects.toThrow('passphrase');
    expect(lab.runs.list()).toEqual([]);
  });
});

describe('an attestation in a run', () => {
  const check =
    '```yaml check\n{ id: sealed, title: The bag is sealed, kind: attest, statement: The seal is whole., by: [dba], severity: warning, expires: 30d }\n```\n';
  const named = `${check}${step('word', 'kind: check\ncheck: sealed')}`;
  const inline = step('word', 'kind: check\ncheck: { kind: attest, statement: The seal is whole., by: [vp] }');

  it('is requested for named and inline checks, and accepted from an operator with the role', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, named);
    expect(live.view().steps[0]).toMatchObject({
      waiting_for: 'attestation',
      asks: { kind: 'attest', statement: 'The seal is whole.' },
    });
    expect(
      (await lab.runs.executeCommand(live.id, { do: 'attest', step: 'word', note: 'I looked' })).steps[0]?.state,
    ).toBe('succeeded');
  });

  it('is rejected from anybody else, in the window or from a file', async () => {
    const lab = openStaffed();
    const live = await waitingAt(lab, inline);
    const refused = 'Step word: Only vp can attest this check. Olga Operator is registered as operator, dba.';
    await expect(lab.runs.executeCommand(live.id, { do: 'attest', step: 'word', note: 'I looked' })).rejects.toThrow(
      refused,
    );
    await expect(lab.runs.executeCommand(live.id, { do: 'confirm', step: 'word', note: 'I looked' })).rejects.toThrow(
      refused,
    );
    const done = await finish(lab, live, { attestations: { word: { by: 'Nils Nobody', note: 'I looked' } } });
    expect(done).toMatchObject({ exit: 5 });
    expect(done.why).toContain('Only vp can attest this check. Nils Nobody is registered as operator.');
    expect(
      await finish(lab, await lab.runs.resume(live.id, { pace: 'auto', operator: 'olga-operator' }), {
        attestations: { word: { by: 'Vera Vice', note: 'I looked' } },
      }),
    ).toMatchObject({ exit: 0 });
    expect(lab.events(live.id, 'step.confirmed')).toHaveLength(1);
  });
});

describe('a live run that requires a minimum number of people in a role', () => {
  const body = step('only', 'kind: run\nrun: ["true"]');
  const wants = (min: string): string => `roles:\n  operator: { min: 1 }\n  dba: { min: ${min} }\n  vp: {}`;
  const live = { mode: 'live', params: {}, operator: 'nils-nobody' } as const;

  it('starts without a reason if they are registered', async () => {
    const lab = openStaffed();
    expect(await lab.drive(body, { ...live, front: wants('2') })).toMatchObject({ exit: 0 });
  });

  it('does not begin while they are not, and creates no run', async () => {
    const lab = openStaffed();
    const id = lab.write(body, wants('3'));
    await expect(lab.runs.start({ ...live, id }, 'auto')).rejects.toMatchObject({
      code: 'waiting',
      message: 'The runbook requires at least 3 people with the role dba, but only 2 are registered.',
      hint: expect.stringContaining('--proceed-not-ready'),
    });
    expect(lab.runs.summaries()).toEqual([]);
    expect(await lab.runs.prepare({ ...live, id })).toMatchObject({
      short_of: [{ role: 'dba', wanted: 3, enrolled: 2 }],
      needs: ['operator', 'outage', 'not-ready'],
    });
  });

  it('starts with a reason, which appears in the view and the audit log', async () => {
    const lab = openStaffed();
    const done = await lab.drive(body, { ...live, front: wants('3'), proceed_not_ready: 'the third is on a plane' });
    expect(done).toMatchObject({ exit: 0 });
    expect(lab.runs.view(done.run.id).lookout).toEqual([
      `${TEXTS.startedShortOfDbas}. Reason: the third is on a plane`,
    ]);
    expect(lab.events(done.run.id, 'run.created')[0]?.data['short_of']).toEqual([
      { role: 'dba', wanted: 3, enrolled: 2 },
    ]);
    const { deviations } = readRunFacts(lab.events(done.run.id), () => null);
    expect(deviations[0]).toMatchObject({
      what: TEXTS.startedShortOfDbas,
      who: 'Nils Nobody (not authenticated): “the third is on a plane”',
    });
  });

  it('does not count revoked people, and counts the person running it as operator', async () => {
    const lab = openStaffed();
    await lab.people.revoke('dan-data');
    await expect(lab.runs.start({ ...live, id: lab.write(body, wants('2')) }, 'auto')).rejects.toThrow(
      'only one is registered',
    );
    expect(
      await lab.drive(body, { ...live, operator: 'vera-vice', front: 'roles:\n  operator: { min: 3 }' }),
    ).toMatchObject({ exit: 0 });
  });

  it('does not apply the minimum in an exercise', async () => {
    expect(await openLab().drive(body, { front: wants('9') })).toMatchObject({ exit: 0 });
  });
});
