/**
 * `npm run rehearse [runbook…]` rehearses the built-in runbooks against the lab, unattended and through the real CLI.
 * It prints each result when it is known, and then a table, which it also writes to build/rehearsals/results.txt. It stops
 * everything it started, and exits with code 1 if a rehearsal fails. Those that cannot run here are skipped and listed.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, copyFileSync, mkdirSync, readdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { blackstart, ROOT, RunAnswer, type CommandResult } from '../integration/command-line.ts';
import { approveAtTerminal } from './approve-at-terminal.ts';
import { asLabAccount, giveToLab } from './lab-account.ts';
import { bringUp, takeDown, type Started } from './lab.ts';
import { LAB_PATH, labPlace, say, unitFolder } from './place.ts';
import { allRehearsals, allUnits, inOrder } from './registry.ts';
import { nameOf, type Prepared, type Rehearsal, type RehearsalPlace } from './rehearsal.ts';
import { countSteps } from './step-fidelity.ts';
import { formatTable, reasonLines, type Row } from './table.ts';
import { tracesOf } from './traces.ts';
import type { LabPlace, LabUnit } from './unit.ts';
import { copySystem } from './lab-system.ts';

/** Folder for the reports and run JSON of the latest rehearsals. It is ignored by git. */
const RESULTS = join(ROOT, 'build', 'rehearsals');

/**
 * `--keep` leaves the units, their data and the run's data folder in place for inspection. Use `npm run lab:down` to
 * clean up.
 */
async function main(words: readonly string[]): Promise<number> {
  const names = words.filter((word) => word !== '--keep');
  const keep = words.includes('--keep');
  const place = labPlace();
  const units = await allUnits();
  const rehearsals = await allRehearsals();
  const unknown = names.filter((name) => !rehearsals.some((one) => isNamed(one, name)));
  if (unknown.length > 0)
    throw new Error(
      `there is no rehearsal of ${unknown.join(', ')}; there are ${rehearsals.map(({ runbook }) => runbook).join(', ')}`,
    );
  const chosen = rehearsals.filter((one) => names.length === 0 || names.some((name) => isNamed(one, name)));
  const needed = inOrder(
    units,
    chosen.flatMap((rehearsal) => rehearsal.units),
  );
  const already = await namesOfUp(place, needed);
  const rows: Row[] = [];
  try {
    const up = await bringUp(place, needed);
    for (const rehearsal of chosen) {
      const ended = await row(rehearsal, place, up, keep);
      rows.push(ended);
      say(`${ended.rehearsal}: ${ended.result} (${rows.length} of ${chosen.length})`);
      for (const line of reasonLines(ended)) say(line);
    }
  } finally {
    const complaints = keep
      ? []
      : await takeDown(
          place,
          needed.filter(({ name }) => !already.has(name)),
        );
    if (already.size === 0 && !keep) complaints.push(...tracesOf(place));
    for (const line of complaints)
      rows.push({ rehearsal: '(afterwards)', result: 'failed', reasons: [`left behind: ${line}`] });
  }
  const table = formatTable(rows);
  process.stdout.write(table);
  mkdirSync(join(ROOT, 'build', 'rehearsals'), { recursive: true });
  writeFileSync(join(ROOT, 'build', 'rehearsals', 'results.txt'), table);
  return rows.some(({ result }) => result === 'failed') ? 1 : 0;
}

/**
 * `RUNBOOK` matches all variants, `RUNBOOK,` matches the unnamed variant, and `RUNBOOK, VARIANT` matches that variant.
 */
function isNamed(rehearsal: Rehearsal, name: string): boolean {
  return rehearsal.runbook === name || nameOf(rehearsal) === name.replace(/,$/u, '');
}

async function namesOfUp(place: LabPlace, units: readonly LabUnit[]): Promise<Set<string>> {
  const up = new Set<string>();
  for (const unit of units) if ((await unit.status(place)) !== null) up.add(unit.name);
  return up;
}

async function row(rehearsal: Rehearsal, place: LabPlace, { left, failed }: Started, keep: boolean): Promise<Row> {
  const down = rehearsal.units.find((name) => failed.has(name));
  if (down !== undefined)
    return {
      rehearsal: nameOf(rehearsal),
      result: 'failed',
      reasons: [`${down} did not come up: ${failed.get(down) ?? ''}`],
    };
  const out = rehearsal.units.find((name) => left.has(name));
  if (out !== undefined)
    return { rehearsal: nameOf(rehearsal), result: 'left out', reasons: [`${out}: ${left.get(out) ?? ''}`] };
  say(`rehearsing ${nameOf(rehearsal)}`);
  const room = makeRoom(rehearsal, place);
  try {
    return await rehearse(rehearsal, room);
  } catch (error) {
    return {
      rehearsal: nameOf(rehearsal),
      result: 'failed',
      reasons: [error instanceof Error ? error.message : String(error)],
    };
  } finally {
    if (!keep) await clear(rehearsal, room);
  }
}

async function clear(rehearsal: Rehearsal, room: RehearsalPlace): Promise<void> {
  await rehearsal.finish?.(room);
  rmSync(room.folder, { recursive: true, force: true });
  const rooms = dirname(room.folder);
  if (readdirSync(rooms).length === 0) rmdirSync(rooms);
}

function makeRoom(rehearsal: Rehearsal, place: LabPlace): RehearsalPlace {
  const folder = join(unitFolder(place, 'rehearsals'), rehearsal.runbook);
  rmSync(folder, { recursive: true, force: true });
  const dataDir = join(folder, 'data');
  for (const path of [folder, dataDir, join(folder, 'home')]) mkdirSync(path, { mode: 0o755 });
  chmodSync(dataDir, 0o700);
  giveToLab(folder);
  return { ...place, folder, dataDir };
}

async function rehearse(rehearsal: Rehearsal, room: RehearsalPlace): Promise<Row> {
  const prepared = await rehearsal.prepare(room);
  const passphrases = Object.fromEntries(
    (rehearsal.people ?? []).map(({ credentialEnv }) => [credentialEnv, randomBytes(12).toString('base64url')]),
  );
  const env = {
    PATH: LAB_PATH,
    HOME: join(room.folder, 'home'),
    // Without this, skopeo looks for its credentials in a folder that only root can read once root has used podman.
    XDG_RUNTIME_DIR: join(room.folder, 'home'),
    LANG: 'C.UTF-8',
    TMPDIR: tmpdir(),
    ...prepared.env,
    ...passphrases,
  };
  const folders = ['--data-dir', room.dataDir, ...copySystem(room, prepared.system)];
  const command = (...argv: string[]): Promise<CommandResult> =>
    blackstart([...argv, ...folders], { env, cwd: room.folder, as: asLabAccount });
  for (const { name, roles, credentialEnv } of rehearsal.people ?? []) {
    const enrolled = await command(
      'people',
      'enroll',
      name,
      ...roles.flatMap((role) => ['--role', role]),
      '--passphrase-env',
      credentialEnv,
    );
    if (enrolled.status !== 0) throw new Error(`could not enrol ${name}: ${enrolled.stderr}`);
  }
  const before = Date.now();
  let result = await command(...commandOf(rehearsal, prepared));
  // A refused start prints no run, and its message must reach the table.
  const hasStarted = result.stdout !== '';
  if (rehearsal.isLive === true && result.status !== 0 && hasStarted) {
    rehearsal.beforeApproval?.(room);
    const ended = await approveAtTerminal(
      room,
      rehearsal.people ?? [],
      ['--answers', prepared.answers, ...folders],
      env,
    );
    result = { ...(await command('status', 'last', '--json')), ...ended };
  }
  const seconds = (Date.now() - before) / 1000;
  const { run } = RunAnswer.parse(result.json());
  await keepReport(nameOf(rehearsal).replaceAll(/\W+/gu, '-'), room.folder, command, run);
  const report = await command('report', 'last', '--format', 'json');
  const counted = await countSteps(
    rehearsal,
    run.steps,
    (id) => command('runbook', 'show', prepared.file ?? id, '--json'),
    report,
  );
  const reasons = [
    ...reasonsOf(result, run),
    ...counted.unnamed.map((program) => `it started ${program}, which the rehearsal does not name`),
    ...(run.state === 'succeeded' ? ((await rehearsal.check?.(room, run)) ?? []) : []),
  ];
  return {
    rehearsal: nameOf(rehearsal),
    result: reasons.length === 0 ? 'passed' : 'failed',
    reasons,
    figures: { count: counted.count, ...assertionsOf(run), seconds, rto: run.rto, rpo: run.rpo },
  };
}

function commandOf(
  { runbook, isLive }: Rehearsal,
  { file, params, answers, outageAt, options = [] }: Prepared,
): string[] {
  const values = Object.entries(params).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
  return [
    isLive === true ? 'recover' : 'rehearse',
    file ?? runbook,
    '--operator',
    'Operator of the lab',
    ...values,
    ...(outageAt === undefined ? [] : ['--incident-start', outageAt]),
    ...options,
    '--answers',
    answers,
    '--json',
  ];
}

type Run = RunAnswer['run'];

/** Returns the reasons why a run did not pass, including the failed assertions of each failed step. */
function reasonsOf(result: CommandResult, run: Run): string[] {
  const late =
    run.rto.met === false
      ? [`it took ${Math.round(run.rto.achieved_s ?? 0)} s, ${run.rto.target_s ?? 0} s are allowed`]
      : [];
  // The lab cannot run every step, and a rehearsal whose decisive step is simulated exits with 1.
  const hasFailure = run.steps.some(({ state }) => state === 'failed' || state === 'overridden');
  const isPartial = !hasFailure && run.steps.some(({ reason }) => reason?.startsWith('Simulated'));
  if (run.state === 'succeeded' && (result.status === 0 || isPartial)) return late;
  const bad = run.steps
    .filter(({ state }) => ['failed', 'unknown', 'waiting'].includes(state))
    .map((step) => {
      const broken = step.assertions
        .filter(({ ok }) => !ok)
        .map(({ expected, actual }) => `expected ${expected}, got ${actual.slice(0, 300)}`);
      return `${step.id} ${step.state}: ${[step.reason ?? '', ...broken].filter((text) => text !== '').join('; ')}${step.exit_codes.length > 0 ? ` (exit ${step.exit_codes.join(', ')})` : ''}`;
    });
  return [
    `the run is ${run.state}, exit status ${result.status ?? 'none'}`,
    ...bad,
    ...(result.stderr === '' ? [] : [result.stderr.trim().split('\n').slice(-3).join(' / ')]),
    ...late,
  ];
}

function assertionsOf(run: Run): { held: number; broken: number } {
  const all = run.steps.flatMap(({ assertions }) => assertions);
  return { held: all.filter(({ ok }) => ok).length, broken: all.filter(({ ok }) => !ok).length };
}

async function keepReport(
  name: string,
  folder: string,
  command: (...argv: string[]) => Promise<CommandResult>,
  run: Run,
): Promise<void> {
  mkdirSync(RESULTS, { recursive: true });
  writeFileSync(join(RESULTS, `${name}.json`), `${JSON.stringify(run, null, 2)}\n`);
  const path = join(folder, 'report.html');
  const report = await command('report', 'last', '--format', 'html', '-o', path);
  if (report.status === 0) copyFileSync(path, join(RESULTS, `${name}.html`));
  else say(`no report of ${name}: ${report.stderr.trim()}`);
}

main(process.argv.slice(2)).then(
  (status) => {
    process.exitCode = status;
  },
  (error: unknown) => {
    say(error instanceof Error ? error.message : String(error));
    process.exitCode = 1;
  },
);
