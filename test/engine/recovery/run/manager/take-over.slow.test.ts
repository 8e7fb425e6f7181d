/**
 * Tests taking over a run from a failed laptop using its evidence bundle, with two data folders, real bundles and real
 * programs.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { systemClock } from '../../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder, type DataFolder } from '../../../../../electron/engine/data-folder/open/open-data-folder.ts';
import type { TakeOverRequest } from '../../../../../electron/engine/recovery/run/manager/take-over.ts';
import { verifyBundle } from '../../../../../electron/engine/audit-log/verify/verify-bundle.ts';
import { step } from '../../../../support/run-lab.ts';
import { PYTHON } from '../../../../support/python.ts';
import { renderReport } from '../../../../../electron/engine/reports/run-report/render-report.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';

useCheapScryptStandIn();

const BODY = [
  step(
    'look',
    'kind: run\nrun: [echo, "row 41"]\nneeds: []\nbudget: 1m\ncapture: { rows: { regex: "^row ([0-9]+)$", type: string } }\nverify: [{ stdout: { contains: row } }]',
  ),
  step(
    'lay',
    'kind: run\nrun: [touch, "{{scratch.place.path}}/laid"]\nneeds: [look]\nbudget: 1m\nverify: [{ file: "{{scratch.place.path}}/laid", exists: true }]',
  ),
  step(
    'choose',
    'kind: decide\nquestion: Which way?\nas: way\noptions: { sea: { label: By sea }, land: { label: By land } }\nneeds: [lay]\nbudget: 1m',
  ),
  step('slow', 'kind: run\nrun: [sleep, "{{pause}}"]\nneeds: [choose]\nbudget: 5m'),
  step(
    'last',
    'kind: run\nrun: [echo, "{{rows}} {{way}}"]\nneeds: [slow]\nbudget: 1m\nrestores_service: true\nverify: [{ stdout: { equals: "41 sea" } }]',
  ),
].join('');
const FRONT = `targets: { rto: 4h }
scratch: { place: { kind: directory } }
params: { pause: { type: string, default: "600", rehearsal: "600" } }`;
const OUTAGE = new Date(Date.now() - 30 * 60_000).toISOString();

let folder = '';
const opened: DataFolder[] = [];

/** Creates a separate data folder. `front` sets the version of the runbook in it, or is null for no runbook. */
function laptop(name: string, front: string | null): DataFolder {
  const at = join(folder, name);
  mkdirSync(join(at, 'runbooks'), { recursive: true });
  if (front !== null)
    writeFileSync(
      join(at, 'runbooks', 'ferry.runbook.md'),
      `---\nblackstart: 1\nid: ferry\ntitle: Bring the ferry back\nsystem: ferry\nowner: tests\nreviewed: 2026-11-01\nseverity: low\nscenario: A test.\n${front}\n---\n\n## Phase\n\n${BODY}\n`,
    );
  const data = openDataFolder({
    dataDir: join(at, 'data'),
    runbookDirs: [join(at, 'runbooks')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  });
  opened.push(data);
  return data;
}

async function until(data: DataFolder, run: string, holds: (view: RunView) => boolean): Promise<RunView> {
  await expect.poll(() => holds(data.runs.view(run)), { interval: 50 }).toBe(true);
  return data.runs.view(run);
}
const state = (view: RunView, id: string): string | undefined => view.steps.find((one) => one.id === id)?.state;

/** Runs the ferry runbook up to its slow step and exports the run while that step is in progress. */
async function dyingRun(first: DataFolder): Promise<{ run: string; bundle: string }> {
  const live = await first.runs.start(
    { id: 'ferry', mode: 'rehearsal', params: {}, outage_at: OUTAGE, operator: 'Mira Holm' },
    'auto',
  );
  await until(first, live.id, (view) => state(view, 'choose') === 'waiting');
  await first.runs.executeCommand(live.id, { do: 'decide', step: 'choose', option: 'sea' });
  await until(first, live.id, (view) => state(view, 'slow') === 'running');
  await first.runs.executeCommand(live.id, { do: 'note', step: null, text: 'The fan is loud' });
  const bundle = join(folder, 'run.zip');
  await first.record.exportRun(live.id, bundle);
  return { run: live.id, bundle };
}

const request = (more: Partial<TakeOverRequest> = {}): TakeOverRequest => ({
  operator: 'Jonas Weidmann',
  reason: 'The first laptop smokes',
  pace: 'auto',
  accept_unknown_laptop: 'Mira handed me the stick',
  ...more,
});

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bs-takeover-'));
});
afterEach(async () => {
  for (const data of opened.splice(0)) await data.close();
  rmSync(folder, { recursive: true, force: true });
});

describe('a run from a failed laptop', () => {
  it('resumes with its completed steps, asks about the interrupted one, and keeps the outage time', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    const live = await second.imported.takeOver(run, request());
    const view = second.runs.view(live.id);
    expect(live.id).not.toBe(run);
    expect(view).toMatchObject({
      outage_at: OUTAGE,
      operator: { name: 'Jonas Weidmann' },
      taken_over: {
        run,
        device: first.journal.device.name,
        operator: 'Mira Holm (not authenticated)',
        by: 'Jonas Weidmann (not authenticated)',
        reason: 'The first laptop smokes',
        runbook: 'same',
        stranger: 'Mira handed me the stick',
      },
    });
    expect(view.notes).toMatchObject([{ text: 'The fan is loud', by: 'Mira Holm' }]);
    expect(view.present.map(({ name, role }) => [name, role])).toEqual([
      ['Mira Holm', `operator, on ${first.journal.device.name}`],
      ['Jonas Weidmann', 'operator'],
    ]);
    const inherited = [...second.journal.events({ run: live.id, types: ['step.inherited'] })].map(({ data }) => data);
    const { head } = view.taken_over ?? { head: null };
    expect(inherited).toEqual(
      [
        ['look', 'succeeded'],
        ['lay', 'succeeded'],
        ['choose', 'succeeded'],
        ['slow', 'running'],
      ].map(([id, was]) => ({ step: id, state: was, run, device: first.journal.device.name, head: head?.hash })),
    );
    expect(view.steps.map((one) => one.state)).toEqual(['succeeded', 'unknown', 'succeeded', 'unknown', 'pending']);
    expect(view.steps.find(({ id }) => id === 'slow')?.reason).toContain('Its outcome is unknown');
    expect(view.steps.find(({ id }) => id === 'lay')?.reason).toContain('temporary storage');

    await second.runs.executeCommand(live.id, { do: 'retry', step: 'lay', reason: 'its place is another one' });
    await until(second, live.id, (now) => state(now, 'lay') === 'succeeded');
    await second.runs.executeCommand(live.id, { do: 'done', step: 'slow', reason: 'Mira saw it end' });
    const done = await until(second, live.id, (now) => now.finished_at !== null);
    expect(done).toMatchObject({ state: 'succeeded', rto: { met: true } });
    expect(done.rto.achieved_s).toBeGreaterThanOrEqual(30 * 60);
    expect(done.steps.find(({ id }) => id === 'last')?.assertions).toMatchObject([{ ok: true, actual: '"41 sea"' }]);
  });

  it('names both laptops in its report, and its audit log and bundle pass both verifiers', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    const live = await second.imported.takeOver(run, request());
    const report = second.reports.ofRun(live.id);
    expect(report.execution.find(({ id }) => id === 'look')).toMatchObject({
      executor: `Mira Holm (not authenticated), on ${first.journal.device.name}`,
      output: { size: 7 },
      exit_codes: [0],
    });
    expect(report.deviations).toContainEqual(
      expect.objectContaining({
        what: `Taken over from ${first.journal.device.name}, run ${run}`,
        who: 'Jonas Weidmann (not authenticated): “The first laptop smokes”, from a laptop with an untrusted key: “Mira handed me the stick”',
      }),
    );
    expect(report.people).toMatchObject([
      { part: 'operator', name: 'Mira Holm', role: `operator, on ${first.journal.device.name}` },
      { part: 'operator', name: 'Jonas Weidmann' },
    ]);
    const html = renderReport(report, 'html');
    for (const words of [
      'Takeover from another laptop',
      first.journal.device.name,
      second.journal.device.name,
      'running, outcome unknown',
    ])
      expect(html).toContain(words);
    expect(second.reports.verify(Buffer.from(html)).problems.map(({ kind }) => kind)).toEqual(['report.unsigned']);
    expect((await second.record.verify([])).problems).toEqual([]);

    const own = join(folder, 'own.zip');
    await second.record.exportRun(live.id, own);
    expect((await verifyBundle(own, { trusted: [] })).problems).toEqual([]);
    const unpacked = join(folder, 'unpacked');
    execFileSync(PYTHON, ['-m', 'zipfile', '-e', own, unpacked]);
    expect(execFileSync(PYTHON, [join(unpacked, 'verify.py'), unpacked], { encoding: 'utf8' })).toMatch(/^VERIFIED$/mu);
    const output = report.execution.find(({ id }) => id === 'look')?.output?.sha256 ?? '';
    expect(readdirSync(join(unpacked, 'outputs'))).toContain(output); // Output of a step that ran on the first laptop.
    expect(readFileSync(join(unpacked, 'outputs', output), 'utf8')).toBe('row 41\n');
  });

  it('can be taken over a second time, on a third laptop', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    const live = await second.imported.takeOver(run, request());
    const again = join(folder, 'again.zip');
    await second.record.exportRun(live.id, again);
    const third = laptop('third', FRONT);
    await third.imported.add(again);
    const later = await third.imported.takeOver(live.id, request({ operator: 'Ruth Adeyemi' }));
    const view = third.runs.view(later.id);
    expect(view).toMatchObject({ outage_at: OUTAGE, taken_over: { run: live.id, device: second.journal.device.name } });
    expect(view.steps.map((one) => one.state)).toEqual(['succeeded', 'unknown', 'succeeded', 'unknown', 'pending']);
    expect(view.present.map(({ name }) => name)).toEqual(['Mira Holm', 'Jonas Weidmann', 'Ruth Adeyemi']);
    expect(third.reports.ofRun(later.id).execution.find(({ id }) => id === 'look')).toMatchObject({
      exit_codes: [0],
      output: { size: 7 },
    });
  });

  it('is resumed after the second laptop was restarted as well', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    const live = await second.imported.takeOver(run, request());
    await opened.pop()?.close();
    const reopened = laptop('second', FRONT);
    const resumed = await reopened.runs.resume(live.id, { pace: 'auto' });
    expect(reopened.runs.view(resumed.id).steps.map((one) => one.state)).toEqual([
      'succeeded',
      'unknown',
      'succeeded',
      'unknown',
      'pending',
    ]);
  });
});

describe('a takeover', () => {
  it('needs a name, a reason, and an acknowledgement if the laptop is unknown', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    await expect(second.imported.takeOver(run, request({ reason: ' ' }))).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('reason'),
    });
    await expect(second.imported.takeOver(run, request({ operator: '' }))).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('operator'),
    });
    await expect(second.imported.takeOver(run, request({ accept_unknown_laptop: undefined }))).rejects.toMatchObject({
      code: 'waiting',
      hint: expect.stringContaining('--accept-unknown-laptop'),
    });
    mkdirSync(join(second.dataDir, 'trust'), { recursive: true });
    writeFileSync(join(second.dataDir, 'trust', 'first.vkey'), `${first.journal.device.vkey}\n`);
    const live = await second.imported.takeOver(run, request({ accept_unknown_laptop: undefined }));
    expect(second.runs.view(live.id).taken_over).toMatchObject({ known: true, stranger: null });
  });

  it('is refused a second time on the same laptop, and for a finished run', async () => {
    const first = laptop('first', FRONT);
    const { run, bundle } = await dyingRun(first);
    const second = laptop('second', FRONT);
    await second.imported.add(bundle);
    const live = await second.imported.takeOver(run, request());
    await expect(second.imported.takeOver(run, request())).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining(live.id),
    });
    await first.runs.executeCommand(run, { do: 'abort', reason: 'It was taken over' });
    await until(first, run, (view) => view.finished_at !== null);
    const over = join(folder, 'over.zip');
    await first.record.exportRun(run, over);
    const third = laptop('third', FRONT);
    await third.imported.add(over);
    await expect(third.imported.takeOver(run, request())).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('already ended'),
    });
  });

  it('is refused from a modified or missing bundle', async () => {
    const { run, bundle } = await dyingRun(laptop('first', FRONT));
    const second = laptop('second', FRONT);
    const { sha256 } = await second.imported.add(bundle);
    const kept = join(second.dataDir, 'imported', `${sha256}.zip`);
    const bytes = readFileSync(kept);
    bytes[Math.floor(bytes.length / 2)] = (bytes[Math.floor(bytes.length / 2)] ?? 0) ^ 1;
    writeFileSync(kept, bytes);
    await expect(second.imported.takeOver(run, request())).rejects.toMatchObject({ code: 'bad' });
    await expect(second.imported.takeOver('20200101-000000-abcdef', request())).rejects.toMatchObject({
      code: 'not-found',
    });
    expect(second.runs.summaries()).toEqual([]);
  });

  it('needs the same runbook locally, or confirmation to use the one in the bundle', async () => {
    const { run, bundle } = await dyingRun(laptop('first', FRONT));
    for (const [name, front] of [
      ['none', null],
      ['other', FRONT.replace('4h', '5h')],
    ] as const) {
      const second = laptop(name, front);
      await second.imported.add(bundle);
      await expect(second.imported.takeOver(run, request())).rejects.toMatchObject({
        code: 'waiting',
        hint: expect.stringContaining('--use-bundle-runbook'),
      });
      const live = await second.imported.takeOver(
        run,
        request({ use_bundle_runbook: 'The stick with the kit burned' }),
      );
      expect(second.runs.view(live.id)).toMatchObject({
        signature: 'unsigned',
        rto: { target_s: 4 * 3600 },
        taken_over: { runbook: 'bundle', acknowledged: 'The stick with the kit burned' },
      });
      expect((await second.record.verify([])).problems).toEqual([]);
    }
  });

  it('needs a locally registered operator in live mode, and requests approvals again', async () => {
    const body = step(
      'gate',
      'kind: run\nrun: [echo, gone]\nneeds: []\nbudget: 1m\napprove: { by: [operator], quorum: 1 }\nverify: [{ stdout: { equals: gone } }]',
    );
    const write = (name: string): DataFolder => {
      const data = laptop(name, null);
      writeFileSync(
        join(folder, name, 'runbooks', 'gate.runbook.md'),
        `---\nblackstart: 1\nid: gate\ntitle: The gate\nsystem: gate\nowner: tests\nreviewed: 2026-11-01\nseverity: low\nscenario: A test.\nroles: { operator: { min: 1, approves: true } }\n---\n\n## Phase\n\n${body}\n`,
      );
      return data;
    };
    const passphrase = 'copper lantern harbour tide';
    const first = write('first');
    await first.people.enroll({ name: 'Mira Holm', roles: ['operator'], passphrase });
    await first.people.enroll({ name: 'Ruth Adeyemi', roles: ['operator'], passphrase });
    const live = await first.runs.start(
      {
        id: 'gate',
        mode: 'live',
        params: {},
        operator: 'Mira Holm',
        acknowledge_unsigned: 'in a hurry',
        proceed_not_ready: 'it burns',
      },
      'step',
    );
    await until(first, live.id, (view) => state(view, 'gate') === 'waiting');
    await first.runs.executeCommand(live.id, { do: 'approve', step: 'gate', person: 'ruth-adeyemi', passphrase });
    await until(first, live.id, (view) => view.steps[0]?.waiting_for === 'start');
    const bundle = join(folder, 'gate.zip');
    await first.record.exportRun(live.id, bundle);
    const second = write('second');
    await second.imported.add(bundle);
    await expect(second.imported.takeOver(live.id, request())).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('not registered'),
    });
    await second.people.enroll({ name: 'Jonas Weidmann', roles: ['operator'], passphrase });
    const taken = await second.imported.takeOver(live.id, request({ pace: 'step' }));
    const view = await until(second, taken.id, (now) => state(now, 'gate') === 'waiting');
    expect(view.steps[0]).toMatchObject({ waiting_for: 'approval', approvals: [] });
  });
});
