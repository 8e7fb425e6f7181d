// @needs postgres, sqlite3
/** Runs the demo of each example unattended, with stand-ins for every program that could reach a real system. */
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { demoIdOf, type Example } from '../../electron/contract/demo.ts';
import { type Prerequisite, PREREQUISITE_LABELS } from '../../electron/contract/prerequisites.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { readDemoFile } from '../../electron/engine/features/demo/examples/demo-file.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const STAND_INS = 'kubectl helm velero aws az gcloud terraform vault docker podman skopeo ssh rsync git curl kdig mc';
const home = commandFolder();
const bin = join(home.folder, 'bin');
const calls = join(home.folder, 'calls');
const env = { PATH: bin, KUBECONFIG: home.write('kubeconfig', ''), AWS_PROFILE: 'production', PGHOST: home.folder };
const cli = commandFolder(env);

/** Links every installed program except pgBackRest, whose backups take long to restore. */
beforeAll(() => {
  mkdirSync(bin);
  for (const name of STAND_INS.split(' '))
    writeFileSync(join(bin, name), `#!/bin/sh\necho "$0 $*" >> ${calls}\nexit 1\n`, { mode: 0o755 });
  const taken = new Set([...STAND_INS.split(' '), 'pgbackrest']);
  for (const folder of (process.env['PATH'] ?? '').split(delimiter).filter(existsSync))
    for (const name of readdirSync(folder).filter((one) => !taken.has(one))) {
      taken.add(name);
      symlinkSync(join(folder, name), join(bin, name));
    }
});
afterAll(() => [home, cli].forEach((one) => one.remove()));

const statesIn = (text: string): string[] => text.match(/(?<=^ {2})\w+ +(?:OK|Failed|Warning|Not checked)/gmu) ?? [];

const CASES: [Example, Prerequisite, RegExp, string][] = [
  ['kravn', 'keys', /does not decrypt/u, 'helm --namespace=kravn upgrade --install'],
  ['veza', 'config', /deployment\.yaml/u, 'scale deployment'],
  ['akko', 'backups', /truncated/u, 'scale deploy'],
  ['kredete', 'tls', /expired/u, 'route53 change-resource-record-sets'],
  ['ampora', 'images', /digest|corrupt/u, 'apply -k'],
];

it.each(isLongRun ? CASES : CASES.filter(([example]) => example === 'kravn' || example === 'akko'))(
  '%s: %s fails and is repaired, and the run ends in a report',
  { timeout: 180_000 },
  async (example, what, cause, shown) => {
    const result = await cli.run('demo', example, '--break', what, '--json');
    expect(result.status, result.stderr).toBe(0);
    const states = statesIn(result.stderr);
    expect(states).toHaveLength(15);
    expect(states.filter((state) => !state.endsWith('OK'))).toEqual([`${PREREQUISITE_LABELS[what].padEnd(9)}Failed`]);
    expect(/Failed.*/u.exec(result.stderr)?.[0]).toMatch(cause);
    const { run } = z.object({ run: RunDocument }).parse(result.json());
    expect(run).toMatchObject({ runbook: { id: demoIdOf(example) }, state: 'succeeded', rpo: { met: true } });
    expect(run.coverage?.scope).not.toBe('full');
    const executed = run.steps.filter(({ state, attempts }) => state === 'succeeded' && attempts > 0);
    // Ampora's own restore needs pgBackRest.
    const local = readDemoFile(example).local_steps.filter((id) => id !== 'restore-database');
    expect(executed.map(({ id }) => id)).toEqual(expect.arrayContaining(local));
    const passed = run.health_checks?.rows.filter(({ result }) => result !== 'skipped').map(({ result }) => result);
    expect(passed ?? []).toEqual(example === 'veza' ? ['passed', 'passed', 'passed', 'passed'] : []);
    const simulated = run.steps.length - executed.length;
    expect(result.stderr.match(/^ +~ .* simulated$/gmu)).toHaveLength(simulated);
    expect(run.coverage?.untested_steps).toBe(simulated);
    expect(result.stderr).toContain(shown);
    const report = readFileSync(join(cli.data, 'first-drill', `${example}-report.html`), 'utf8');
    expect(report).toContain('This is a demo on sample data');
    expect(report).toContain('Simulated only');
    const counts = `${result.stderr}${report}`.match(/\d+(?= steps (?:were )?(?:simulated|not ))/gu);
    expect(new Set(counts)).toEqual(new Set([String(simulated)]));
    expect(report).not.toContain('Branches not taken');
    expect(report).not.toMatch(/Service restored(?:<[^>]*>)*(?:\d|assumed)/u);
    expect(existsSync(calls) ? readFileSync(calls, 'utf8') : '').toBe('');
    expect((await cli.run('runs', '--json')).json()).toMatchObject({ runs: [] });
  },
);

it('rejects an unknown example, and --break without one', async () => {
  expect(errorOf(await cli.run('demo', 'nope', '--json')).hint).toContain('kravn');
  expect(errorOf(await cli.run('demo', '--break', 'keys', '--json'))).toMatchObject({ code: 'usage' });
});

it.runIf(isLongRun)('restores Ampora from a pgBackRest repository', { timeout: 300_000 }, async () => {
  const withPgBackRest = commandFolder({ ...env, PATH: [bin, process.env['PATH']].join(delimiter) });
  const { status, stderr } = await withPgBackRest.run('demo', 'ampora', '--break', 'backups');
  withPgBackRest.remove();
  expect(status, stderr).toBe(0);
  expect(stderr).toMatch(/OK .*The full backup[^]*Failed .*repository is corrupt[^]*OK .*The full backup/u);
  expect(stderr).toContain('✓ Restore to the target time');
  expect(existsSync(calls)).toBe(false);
});

it('asks in a terminal what to break', { timeout: 180_000 }, async () => {
  const demo = spawnInTerminal(['demo', 'akko', '--data-dir', cli.data], { env, cwd: cli.folder, patienceMs: 90_000 });
  await demo.at('Type a number', '3');
  await demo.at('expired');
  await demo.at('Press Enter to repair it', '');
  await demo.at('Type a number', '');
  await demo.at('to start stage 1', '');
  await demo.at('simulated');
  await demo.at('to start stage 2', '\u0003');
  expect((await demo.end()).shown).toContain('demo akko --fresh');
});
