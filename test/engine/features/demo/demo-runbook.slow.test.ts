/** Tests which steps of an example a demo runs, and that the others cannot be made to run. */
import { expect, it, onTestFinished } from 'vitest';
import { demoIdOf, Example } from '../../../../electron/contract/demo.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../../electron/engine/base/tool/installation.ts';
import { readDemoFile } from '../../../../electron/engine/features/demo/examples/demo-file.ts';
import { toDemoRunbook } from '../../../../electron/engine/features/demo/examples/demo-runbook.ts';
import { openConsoleEngine } from '../../../../electron/engine/window-api/page-engine.ts';
import { commandLinesOf } from '../../../../electron/engine/runbooks/format/commands.ts';
import { valueTypes } from '../../../../electron/engine/runbooks/format/expression.ts';
import { callEngine } from '../../../support/call-engine.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { findRunbook } from '../../../../electron/engine/runbooks/format/library.ts';

const { node, launcher, runbooks } = findInstallation();

function derive(example: Example, canRestore: boolean, lacks = '') {
  const demo = readDemoFile(example);
  const source = findRunbook(demo.runbook, [runbooks]).runbook;
  const sample = {
    made_at: '2026-01-01T00:00:00Z',
    format: demo.backup.format,
    backup: 'b',
    image_digest: '0'.repeat(64),
  };
  const laptop = { canRestore, hasProgram: (name: string) => name !== lacks, findClient: () => null };
  return { demo, source, ...toDemoRunbook(example, source, { demo, sample, laptop }) };
}

const isSimulated = ({ block }: Runbook['steps'][number]): boolean => block.modes?.rehearsal === 'simulate';
const executed = ({ steps }: Runbook) => steps.filter((step) => !isSimulated(step));

it.each(Example.options)('%s: the demo file names only what the runbook has', (example) => {
  const { demo, source, runbook } = derive(example, true);
  expect(source.steps.map(({ id }) => id)).toEqual(expect.arrayContaining([demo.restore.step, ...demo.local_steps]));
  expect(executed(runbook).map(({ id }) => id)).toEqual(expect.arrayContaining(demo.local_steps));
  const offered = source.steps.flatMap(({ block }) =>
    block.kind === 'decide' ? Object.keys(block.options).map((option) => [block.as, option]) : [],
  );
  expect(offered).toEqual(expect.arrayContaining(Object.entries(demo.decisions)));
  expect([...valueTypes(source).keys()]).toEqual(expect.arrayContaining(Object.keys(demo.params)));
});

it.each(Example.options)('%s: no step that runs can reach a real system', (example) => {
  const { runbook } = derive(example, true);
  expect(runbook.system).toBeUndefined();
  const lines = executed(runbook).flatMap(({ block }) => commandLinesOf(block).map(({ argv }) => argv.join(' ')));
  expect(lines.length).toBeGreaterThan(0);
  expect(lines.filter((line) => /\b(?:kubectl|helm|aws|curl|ssh|terraform|velero)\b|:\/\//u.test(line))).toEqual([]);
  const logins = executed(runbook)
    .filter(({ block }) => !JSON.stringify(block).includes('"PGHOST":"{{scratch.'))
    .flatMap(({ block }) => commandLinesOf(block).map(({ argv }) => argv.join(' ')))
    .filter((line) => /^(?:psql|pg_restore|pg_dump) /u.test(line));
  expect(logins.filter((line) => !line.includes('--host={{scratch.'))).toEqual([]);
  // An operator can trigger an undo or an assertion even on a simulated step.
  const uses = runbook.steps.filter(isSimulated).flatMap(({ block }) => commandLinesOf(block).map(({ use }) => use));
  expect(uses.filter((use) => use !== 'run' && use !== 'pipe')).toEqual([]);
});

it.each(Example.options.filter((one) => one !== 'kravn'))('%s: needs no PostgreSQL', (example) => {
  const { runbook, missing } = derive(example, false);
  expect(missing).toEqual(['PostgreSQL']);
  expect(JSON.stringify(runbook.front.scratch)).not.toContain('postgres');
  const left = executed(runbook).map(({ block }) => (block.kind === 'check' ? block.check : block.id));
  expect(['keys', 'tls', 'images', 'config']).toEqual(expect.arrayContaining(left));
});

it.each([
  ['kredete', 'create-cluster', 'restore-cluster'],
  ['veza', 'read-dump', 'take-named'],
  ['ampora', 'load-tls', 'wait-for-acme'],
  ['akko', 'note-number', 'drop-damaged'],
  ['kravn', 'verify-data', 'kms-access'],
] as const)('%s: has the branch with %s, and not the one with %s', (example, taken, other) => {
  const ids = derive(example, true).runbook.steps.map(({ id }) => id);
  expect(ids).toContain(taken);
  expect(ids).not.toContain(other);
});

it.each([
  ['akko', 'recreate-database'],
  ['kredete', 'choose-cutover'],
  ['kredete', 'restore-full-backup'],
  ['ampora', 'promoted'],
] as const)('%s: the scripted or replaced step %s is simulated', (example, id) => {
  const step = derive(example, true).runbook.steps.find((one) => one.id === id);
  expect(step?.block.modes?.rehearsal).toBe('simulate');
  // A run never simulates a decision.
  expect(step?.block.kind).not.toBe('decide');
});

it.each([
  ['kredete', /^pg_restore .*--single-transaction --no-owner --no-acl/mu],
  ['veza', /^pg_restore .*--clean --if-exists .* \{\{data_dir\}\}\/veza\//mu],
  ['ampora', /^pgbackrest .*--type=time .* restore$/mu],
] as const)('%s: runs its own restore command', (example, command) => {
  const lines = executed(derive(example, true).runbook).flatMap(({ block }) => commandLinesOf(block));
  expect(lines.map(({ argv }) => argv.join(' ')).join('\n')).toMatch(command);
});

it('restores SQLite on a laptop without any SQLite program or shell', () => {
  const restores = (lacks: string) =>
    executed(derive('kravn', true, lacks).runbook).filter(
      ({ block }) => block.at?.does === 'restore' || (block.kind === 'check' && block.check === 'backups'),
    );
  expect(restores('sqlite3')).not.toEqual([]);
  expect(restores('sh')).not.toEqual([]);
});

it('breaks and repairs in the window, and refuses a live run', { timeout: 120_000 }, async () => {
  const here = commandFolder();
  const options = { dataDir: here.data, clock: systemClock(), nodePath: node, launcher, runbookDirs: [runbooks] };
  const engine = openConsoleEngine({ ...options, env: {} });
  onTestFinished(() => engine.close().finally(() => here.remove()));
  const example = 'kravn' as const;
  const id = demoIdOf('kravn');
  await callEngine(engine, 'demo.open', { example });
  const broken = await callEngine(engine, 'demo.break', { example, prerequisite: 'backups', is_broken: true });
  expect(broken).toMatchObject({ broken: ['backups'], prerequisites: { backups: { state: 'failed' } } });
  const reopened = await callEngine(engine, 'demo.open', { example });
  expect(reopened).toMatchObject({ broken: [], prerequisites: { backups: { state: 'ok' } } });
  await expect(callEngine(engine, 'run.start', { id, mode: 'tabletop', params: {} })).rejects.toThrow(
    /only run as a rehearsal/u,
  );
  await callEngine(engine, 'run.start', { id, mode: 'rehearsal', params: {} });
  await expect(
    callEngine(engine, 'demo.break', { example, prerequisite: 'tls', is_broken: true }),
  ).rejects.toMatchObject({ code: 'refused' });
  await here.run('examples', 'show');
  const { examples } = await callEngine(engine, 'home.view', {});
  expect(examples.systems.find(({ system }) => system === example)).toMatchObject({ checked: false });
});
