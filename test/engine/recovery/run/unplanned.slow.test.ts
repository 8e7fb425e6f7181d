/** Tests a live run that deviates from its runbook: changed parameters, ad-hoc commands and a second attempt. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import type { RunCommand, RunView } from '../../../../electron/contract/run.ts';
import { listKeepOffers } from '../../../../electron/contract/keep-offers.ts';
import { terminalName } from '../../../../electron/contract/run/unplanned.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import type { NewEvent } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { VERIFY_SCRIPT } from '../../../../electron/engine/audit-log/journal/export-bundle.ts';
import { verifyBundle } from '../../../../electron/engine/audit-log/verify/verify-bundle.ts';
import { verifyAuditLogInChild } from '../../../../electron/engine/audit-log/verify/verify-in-child.ts';
import { parseAnswers } from '../../../../electron/engine/recovery/run/manager/answers.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { PYTHON } from '../../../support/python.ts';
import { step, writeBook } from '../../../support/run-lab.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { pidsWithEnv } from '../../../support/tool-request.ts';

useCheapScryptStandIn();

const OLGA = { person: 'olga-operator', passphrase: 'olga olga olga' };
const VERA = { person: 'vera-vice', passphrase: 'vera vera vera' };
const FRONT = `targets: { rto: 1h }
roles: { vp: { approves: true } }
params: { colour: { type: string, default: red }, careful: { type: bool, default: true } }`;
const PAINT = "kind: run\nrun: [test, '{{colour}}', '=', green]\nrestores_service: true";
const GATE = step('gate', 'kind: approve\nby: [vp]');
const ASK = step('ask', 'kind: manual\nconfirm: Is it so?');
const GREEN: RunCommand = {
  do: 'change',
  name: 'colour',
  value: 'green',
  reason: 'Red is out',
  step: null,
  repeat: [],
};
const TOUCH: RunCommand = { do: 'command', target: 'laptop', text: 'touch made; echo done', step: null };
const TERMINAL: RunCommand = { ...TOUCH, text: '', terminal: { columns: 91, rows: 17 } };

let folder = '';
const opened: DataFolder[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bs-unplanned-'));
});
afterEach(async () => {
  for (const data of opened.splice(0)) await data.close();
  rmSync(folder, { recursive: true, force: true });
});

async function laptop(body: string, name = 'first'): Promise<DataFolder> {
  const at = join(folder, name);
  mkdirSync(join(at, 'books'), { recursive: true });
  writeBook(at, 'book', body, FRONT);
  const data = openDataFolder({
    dataDir: join(at, 'data'),
    runbookDirs: [join(at, 'books')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...process.env, HOME: at }, // The shell reads its config and writes its history in HOME.
  });
  opened.push(data);
  await data.people.enroll({ name: 'Olga Operator', roles: ['operator'], passphrase: OLGA.passphrase });
  await data.people.enroll({ name: 'Vera Vice', roles: ['operator', 'vp'], passphrase: VERA.passphrase });
  return data;
}

interface Going {
  id: string;
  view(): RunView;
  /** Resolves when the run next needs user input. */
  send(command: RunCommand): Promise<RunView>;
  approve(step: string): Promise<RunView>;
}

async function follow({ runs }: DataFolder, id: string): Promise<Going> {
  const send = async (command: RunCommand): Promise<RunView> => {
    await runs.executeCommand(id, command);
    await runs.live(id)?.commands.ended();
    await runs.live(id)?.whenIdle();
    return runs.view(id);
  };
  await runs.live(id)?.whenIdle();
  return { id, view: () => runs.view(id), send, approve: (step) => send({ do: 'approve', step, ...VERA }) };
}

async function begin(data: DataFolder, mode: Mode = 'live', params = {}): Promise<Going> {
  const reasons = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test' };
  const request = { id: 'book', mode, params, operator: OLGA.person, ...reasons };
  return follow(data, (await data.runs.start(request, 'auto')).id);
}

const problemsOf = async ({ dataDir }: DataFolder): Promise<string[]> =>
  (await verifyAuditLogInChild(dataDir, { anchors: [] }, process.execPath)).problems.map(({ kind }) => kind);

/** Returns the problems that each verifier finds in a run's bundle, normalised to the same format. */
async function bundleProblemsOf(data: DataFolder, run: string): Promise<{ own: string[]; python: string[] }> {
  const bundle = join(mkdtempSync(join(folder, 'bundle-')), 'run.zip');
  await data.record.exportRun(run, bundle);
  const { stdout, status } = spawnSync(PYTHON, ['-c', VERIFY_SCRIPT, bundle], { encoding: 'utf8' });
  const python = [...stdout.matchAll(/^PROBLEM: e?(.*)$/gmu)].map(([, words]) => `E${words}.`);
  expect(status).toBe(python.length === 0 ? 0 : 1);
  return { own: (await verifyBundle(bundle)).problems.map(({ message }) => message), python };
}
const NO_PROBLEMS = { own: [], python: [] };

describe('a changed parameter', () => {
  it.each([
    ['of its step', step('paint', `${PAINT}\napprove: { by: [vp] }`), 'paint'],
    ['of a step before', GATE + step('paint', PAINT), 'gate'],
  ])('needs the approval %s again', async (_, body, approved) => {
    const data = await laptop(body);
    const run = await begin(data);
    expect((await run.approve(approved)).steps.at(-1)?.state).toBe('failed');
    const asked = await run.send({ ...GREEN, step: 'paint' });
    expect(asked.steps.at(-1)).toMatchObject({ waiting_for: 'approval', commands: [['test', 'green', '=', 'green']] });
    await expect(run.send({ do: 'done', step: 'paint', reason: 'By hand' })).rejects.toThrow('requires approval');
    expect((await run.approve('paint')).state).toBe('succeeded');
    expect(await problemsOf(data)).toEqual([]);
    expect(await bundleProblemsOf(data, run.id)).toEqual(NO_PROBLEMS);
  });

  it('of the system reaches a called runbook, from the start and after the change', async () => {
    const data = await laptop(step('sub', 'kind: call\nrunbook: child'));
    const at = join(folder, 'first');
    writeBook(at, 'child', step('serve', "kind: run\nrun: [test, '{{domain}}', '=', third.example]"), '');
    writeFileSync(
      join(at, 'books', 'system.yaml'),
      'blackstart: 1\nsystem: test\ntitle: Test\nowner: tests\nreviewed: 2026-11-01\nvalues: { domain: first.example }\n',
    );
    const run = await begin(data, 'live', { domain: 'second.example' });
    expect(run.view().steps.at(-1)).toMatchObject({
      state: 'failed',
      commands: [['test', 'second.example', '=', 'third.example']],
    });
    const changed = await run.send({ ...GREEN, name: 'domain', value: 'third.example', step: 'sub/serve' });
    expect(changed.state).toBe('succeeded');
  });

  it('is rejected if it determines whether an approval is required', async () => {
    const run = await begin(
      await laptop(step('gate', 'kind: approve\nby: [vp]\nwhen: careful') + step('paint', PAINT)),
    );
    await expect(run.send({ ...GREEN, name: 'careful', value: 'false' })).rejects.toThrow(
      'It determines whether step 1 requires approval',
    );
    await expect(run.send({ ...GREEN, name: 'color' })).rejects.toMatchObject({ hint: 'Did you mean colour?' });
    expect(run.view()).toMatchObject({ changed_values: [], steps: [{ waiting_for: 'approval' }, {}] });
  });

  it('is rejected if it would have changed the branch taken', async () => {
    const way = (id: string, when: string): string => step(id, `kind: run\nrun: ["true"]\nwhen: ${when}`);
    const run = await begin(await laptop(way('blue', 'colour == "blue"') + ASK + way('other', 'colour != "blue"')));
    await expect(run.send({ ...GREEN, value: 'blue' })).rejects.toThrow('It determined whether step 1 runs');
    expect((await run.send(GREEN)).changed_values).toHaveLength(1);
  });

  it('persists after a handover and a takeover, like the commands that were run', async () => {
    const body = ASK + step('paint', PAINT);
    const first = await laptop(body);
    const run = await begin(first);
    await run.send(GREEN);
    await run.send(TOUCH);
    await run.send({
      do: 'handover',
      outgoing: OLGA,
      incoming: VERA,
      done: 'Little',
      running: 'Nothing',
      worries: 'None',
    });
    await run.send(TOUCH);
    const bundle = join(folder, 'run.zip');
    await first.record.exportRun(run.id, bundle);

    const second = await laptop(body, 'second');
    await second.imported.add(bundle);
    const taking = { operator: OLGA.person, reason: 'It smokes', accept_unknown_laptop: 'I know it' };
    const there = await follow(second, (await second.imported.takeOver(run.id, { ...taking, pace: 'auto' })).id);
    for (const one of [run, there])
      expect(await one.send({ do: 'confirm', step: 'ask', checklist: [], evidence: [] })).toMatchObject({
        state: 'succeeded',
        changed_values: [{ name: 'colour', was: 'red', now: 'green', by: 'Olga Operator' }],
        commands: [{ by: 'Olga Operator' }, { by: 'Vera Vice' }],
      });
    expect(await Promise.all([first, second].map(problemsOf))).toEqual([[], []]);
    expect([await bundleProblemsOf(first, run.id), await bundleProblemsOf(second, there.id)]).toEqual([
      NO_PROBLEMS,
      NO_PROBLEMS,
    ]);
  });
});

describe('an ad-hoc command', () => {
  it.each([TOUCH, TERMINAL])(
    'is refused in a rehearsal, from an answers file, and for everybody but the operator (%#)',
    async (order) => {
      const data = await laptop(ASK);
      await expect((await begin(data, 'rehearsal')).send(order)).rejects.toThrow('only available in a live run');
      const { id } = await begin(data);
      for (const actor of ['unattended', VERA.person])
        await expect(data.runs.executeCommand(id, order, { actor: { id: actor, name: actor } })).rejects.toThrow(
          'Only the operator',
        );
      const answers = (verb: string) => () =>
        parseAnswers(`failures: { ask: [{ do: ${verb}, reason: x, by: y }] }`, 'a');
      expect(answers('retry')).not.toThrow();
      expect(answers('command')).toThrow();
      expect([...data.journal.events({ types: ['command.started'] })]).toEqual([]);
      expect(readdirSync(folder, { recursive: true }).join()).not.toContain('/made');
    },
  );

  it('is flagged in the report if an approval was pending', async () => {
    const data = await laptop(GATE + ASK);
    const run = await begin(data);
    await run.send(TOUCH);
    await run.approve('gate');
    const { commands } = await run.send(TOUCH);
    expect(commands).toMatchObject([
      { state: 'succeeded', output: 'done\n', open_approvals: ['gate'] },
      { open_approvals: [] },
    ]);
    const text = renderReport(data.reports.ofRun(run.id), 'md');
    expect(text).toContain('1 of these ran while an approval was pending.');
    expect(text.match(/ran while approval of gate was pending/gu)).toHaveLength(1);
  });
});

describe('an ad-hoc terminal', { timeout: 60_000 }, () => {
  async function openTerminal({ runs }: DataFolder, id: string) {
    const step = terminalName((await runs.executeCommand(id, TERMINAL)).commands.length);
    const shown = (): string => Buffer.from(runs.readOutput(id, step, 0, 100_000).bytes).toString();
    const shows = (words: string | RegExp) => expect.poll(shown, { timeout: 20_000 }).toMatch(words);
    await shows(/[#$] $/u);
    return { step, shows, type: (text: string) => runs.executeCommand(id, { do: 'input', step, text }) };
  }

  it('is logged before it opens, never logs keystrokes, masks secrets, and can be saved', async () => {
    const data = await laptop(ASK);
    const run = await begin(data);
    await run.send({ ...TOUCH, text: 'printf %s "$PASSWORD" >word', password: 'xq-open-sesame' });
    const { shows, type, step } = await openTerminal(data, run.id);
    expect(run.view().commands[1]).toMatchObject({ terminal: true, text: '', state: 'running', by: 'Olga Operator' });
    await type('stty size; cat word; echo " typed-$((6 * 7))"; stty -echo; echo un$((1))seen; read -r hidden\r');
    await shows(/17 91\r\n‹masked:password_1› typed-42\r\nun1seen/u);
    await expect(data.runs.executeCommand(run.id, TOUCH)).rejects.toThrow('still running');
    const actor = { id: VERA.person, name: 'Vera Vice' };
    await expect(data.runs.executeCommand(run.id, { do: 'input', step, text: 'x' }, { actor })).rejects.toThrow(
      'Only the operator',
    );
    const ended = await run.send({ do: 'input', step, text: 'never-shown\rexit\r' });
    expect(ended.commands[1]).toMatchObject({ state: 'succeeded', kept: null });
    expect(filesWith(data.dataDir, 'typed-')).toEqual([]);
    await expect(type('x')).rejects.toThrow('This terminal is not accepting input');
    expect(listKeepOffers([await run.send({ do: 'keep-output', number: 2 })])).toEqual([]);
    expect([filesWith(data.dataDir, 'typed-42').length, filesWith(data.dataDir, 'never-shown')]).toEqual([1, []]);
    expect(await bundleProblemsOf(data, run.id)).toEqual(NO_PROBLEMS);
  });

  it('is flagged by a later pending approval, and closes at a handover or the end of the run', async () => {
    const data = await laptop(ASK + GATE);
    const OTTO = { person: 'otto-other', passphrase: 'otto otto otto' };
    await data.people.enroll({ name: 'Otto Other', roles: ['operator'], passphrase: OTTO.passphrase });
    const run = await begin(data);
    await expect(run.send({ ...TERMINAL, text: 'ls' })).rejects.toThrow('cannot be opened with a command');
    await openTerminal(data, run.id);
    await data.runs.executeCommand(run.id, { do: 'confirm', step: 'ask', checklist: [], evidence: [] });
    await run.send({
      do: 'handover',
      outgoing: OLGA,
      incoming: OTTO,
      done: 'Little',
      running: 'Nothing',
      worries: 'None',
    });
    const { type, shows } = await openTerminal(data, run.id);
    const daemon = `KEPT_BY=${run.id}`;
    onTestFinished(() => pidsWithEnv(daemon).forEach((pid) => process.kill(pid)));
    await type(`sleep 600 & ${daemon} nohup sh -c 'echo be$((1))gun >/dev/tty; exec sleep 600' &\r`);
    await shows('be1gun');
    const marker = `BLACKSTART_STEP=${run.id}/_command/2`;
    expect(pidsWithEnv(marker)).toHaveLength(3);
    const closed = { state: 'succeeded', open_approvals: ['gate'] };
    expect(await run.approve('gate')).toMatchObject({
      state: 'succeeded',
      commands: [closed, { ...closed, by: 'Otto Other' }],
    });
    await expect.poll(() => pidsWithEnv(marker), { timeout: 20_000 }).toHaveLength(1);
    expect(pidsWithEnv(daemon)).toHaveLength(1);
    const text = renderReport(data.reports.ofRun(run.id), 'md');
    expect(text).toContain('2 terminals were opened for manual work. 2 of these ran while an approval was pending.');
    expect(text).toMatch(/Ad-hoc terminal 2[^]*session activity was not assessed/u);
  });
});

it('keeps only the tail of a long output once later ones need the space', async () => {
  const data = await laptop(ASK);
  const run = await begin(data);
  for (const size of [10, 700_000, 700_000, 10]) await run.send({ ...TOUCH, text: `yes | head -c ${size}` });
  await expect(run.send({ do: 'keep-output', number: 2 })).rejects.toThrow('not available');
  for (const number of [1, 3]) await run.send({ do: 'keep-output', number });
  expect(run.view().commands.map(({ kept }) => kept?.size)).toEqual([10, undefined, 700_000, undefined]);
});

it('both verifiers name the same entries that break the rules for commands and approvals', async () => {
  const data = await laptop(step('paint', `${PAINT}\napprove: { by: [vp] }`));
  const run = await begin(data);
  await run.approve('paint');
  await run.send(TOUCH);
  await run.send({ do: 'keep-output', number: 1 });
  await run.send({ ...GREEN, step: 'paint' });
  expect(await problemsOf(data)).toEqual([]);
  await data.runs.live(run.id)?.park('waiting', 'Nothing must act on the forged entries');
  const again = (type: NewEvent['type']): NewEvent => {
    const [{ actor, data: said } = expect.fail(`no ${type}`)] = data.journal.events({ run: run.id, types: [type] });
    return { type, actor, run: run.id, data: said };
  };
  const kept = again('command.kept');
  const started = again('command.started');
  const { sha256, size } = data.journal.blobs.put(Buffer.from('something else'));
  data.journal.appendAll([
    again('command.ended'),
    { ...kept, data: { ...kept.data, output: { sha256, size } } },
    { ...started, actor: `person/${VERA.person}` },
    { ...started, data: { ...started.data, terminal: true } },
    again('step.intent'),
  ]);
  expect(await problemsOf(data)).toEqual([
    ...Array.from({ length: 4 }, () => 'command.unfounded'),
    'approval.outdated',
  ]);
  const { own, python } = await bundleProblemsOf(data, run.id);
  expect([own.length, python]).toEqual([5, own]);
});

it('both verifiers reject a command in a rehearsal, but accept a bundle made during another run', async () => {
  const data = await laptop(ASK);
  await (await begin(data)).send(TOUCH);
  const rehearsal = await begin(data, 'rehearsal');
  const [{ actor, data: said } = expect.fail('no command')] = data.journal.events({ types: ['command.started'] });
  data.journal.appendAll([{ type: 'command.started', actor, run: rehearsal.id, data: said }]);
  const notLive = [expect.stringContaining('not the operator of a live recovery')];
  expect(await bundleProblemsOf(data, rehearsal.id)).toEqual({ own: notLive, python: notLive });
});

it('a status update counts as notifying an audience if it reached one of its contacts', async () => {
  const audience = (id: string, when: string): string =>
    `\`\`\`yaml audience\n{ id: ${id}, channels: [phone], ${when}, people: 'contacts.yaml#${id}' }\n\`\`\`\n\n`;
  const data = await laptop(ASK + audience('board', 'within: 30m') + audience('press', 'within: 1h'));
  const contacts = 'board: [{ name: Aylin Demir }]\npress: [{ name: Paul Press }]\n';
  writeFileSync(join(folder, 'first', 'books', 'contacts.yaml'), contacts);
  const run = await begin(data);
  for (const whom of ['My neighbour', 'Aylin, by phone', 'Aylin Demir'])
    await run.send({ do: 'status', whom, text: 'It is down.', expected_at: null, next_at: null });
  expect(run.view().audiences).toMatchObject([
    {
      id: 'board',
      due_at: null,
      told: [{ channel: 'status update', reached: 'Aylin, by phone' }, { reached: 'Aylin Demir' }],
    },
    { id: 'press', due_at: expect.any(String), told: [] },
  ]);
});

it('a second attempt joins the incident, keeps its time, and appears in the same report', async () => {
  const data = await laptop(step('paint', PAINT));
  const request = { id: 'book', mode: 'live', operator: OLGA.person, acknowledge_unsigned: 'A test' } as const;
  const attempt = async (colour: string, outage_at: string): Promise<Going> => {
    const live = await data.runs.start(
      { ...request, proceed_not_ready: 'A test', params: { colour }, outage_at },
      'step',
    );
    const run = await follow(data, live.id);
    await run.send({ do: 'start', step: 'paint' });
    return run;
  };
  const first = await attempt('red', '90 min ago');
  await first.send({ do: 'abort', reason: 'The wrong colour' });
  const second = await attempt('green', '1 min ago');
  const { id } = first.view().incident ?? expect.fail('no outage');
  expect(second.view()).toMatchObject({ incident: { id }, outage_at: first.view().outage_at, rto: { met: false } });
  await concludeIncident(data, { id, by: OLGA.person, answers: { ...NOTHING_SAID, works: { test: 'yes' } } });
  const page = await incidentReportText(data, id, 'html');
  expect(page).toContain('Test was down for 1 h 30 min. Service is restored.');
  expect(page).toMatch(
    /This attempt was aborted at [\d :-]+: The wrong colour\.[^]*Olga Operator \(not authenticated\) started another attempt/u,
  );
  expect(data.incidents.list()).toMatchObject([{ id, state: 'closed' }]);
});

it('does not duplicate a step that an earlier release added in an interrupted close', async () => {
  const data = await laptop(ASK);
  const reasons = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test' };
  const live = await data.runs.start(
    { id: 'book', mode: 'live', params: {}, operator: OLGA.person, ...reasons },
    'step',
  );
  const run = await follow(data, live.id);
  await run.send(TOUCH);
  const view = await run.send({ do: 'abort', reason: 'Fixed by the command' });
  const { id } = view.incident ?? expect.fail('no incident');
  const added = `### Run: touch made; echo done

Olga Operator needed this in the outage of 2026-12-01.

\`\`\`yaml step
id: added-1
kind: run
run: [sh, -ec, touch made; echo done]
modes: {rehearsal: simulate}
budget: 1m
\`\`\`

`;
  const file = writeBook(join(folder, 'first'), 'book', added + ASK, FRONT);
  const keep = listKeepOffers([view]).map((offer) => offer.id);
  expect(keep).toHaveLength(1);
  await concludeIncident(data, { id, by: OLGA.person, answers: { ...NOTHING_SAID, works: { test: 'yes' } }, keep });
  expect(readFileSync(file, 'utf8').match(/id: added-\d+/gu)).toEqual(['id: added-1']);
});
