/**
 * Tests a template the way a user would: copies it with `runbook new --from` and runs it with the parameters of a
 * broken site. A rehearsal must leave the site unchanged and stop on a bad backup. A live run must restore the data and
 * keep a copy of the previous state.
 */
import { readFileSync } from 'node:fs';
import { blackstart, RunAnswer, type CommandResult } from '../../integration/command-line.ts';
import { typed, writeAnswers } from '../answers.ts';
import { asLabAccount } from '../lab-account.ts';
import type { Rehearsal } from '../rehearsal.ts';
import type { Fidelity } from '../unit.ts';
import { Site } from './site.ts';
import { parseRunbook } from '../../../electron/engine/runbooks/format/parse.ts';

export interface Scenario {
  starter: string;
  units?: readonly string[];
  /** Real programs that are used in addition to the standard system tools. */
  programs: readonly string[];
  /** Programs that only a live run starts and that the lab does not have. `ready` checks for them. */
  absent?: readonly string[];
  env?: Record<string, string>;
  /**
   * Creates a site containing `good`, backs it up, and changes the content to `damaged`. Returns the runbook
   * parameters.
   */
  build(site: Site): Promise<Record<string, string>>;
  /** Scripts that print the site's current content and the content of the preserved copy. */
  present: string;
  kept?: string;
  /** Each fault adds a rehearsal that runs after `spoil` and must fail at `step`. */
  faults: readonly { step: string; spoil?: string; env?: Record<string, string> }[];
}

const TOOLS =
  'awk chown cp date env find grep gzip install mkdir mktemp mv rm sed sh sort tail tar tee test touch true wc xargs';
const OPERATOR = 'Operator of the lab';
const LIVE = ['--acknowledge-unsigned', 'This is the lab.', '--proceed-not-ready', 'This is the lab.'];
const FILE = 'copy.runbook.md';

function command(site: Site, argv: readonly string[], env: Record<string, string> = {}): Promise<CommandResult> {
  const options = { env: { ...site.env, ...env }, cwd: site.place.folder, as: asLabAccount };
  return blackstart([...argv, '--data-dir', site.place.dataDir], options);
}

function answerEverything(site: Site): string {
  const { runbook } = parseRunbook(readFileSync(site.path(FILE)), site.path(FILE));
  const blocks = runbook?.steps.map(({ block }) => block) ?? [];
  const attested = runbook?.checks.filter(({ block }) => block.kind === 'attest') ?? [];
  return writeAnswers(site.place, {
    confirmations: Object.fromEntries(blocks.filter(({ kind }) => kind === 'manual').map(({ id }) => [id, {}])),
    attestations: Object.fromEntries(attested.map(({ block }) => [block.id, { by: OPERATOR, note: 'In the lab.' }])),
    point_of_no_return: typed(...blocks.filter((block) => block.point_of_no_return === true).map(({ id }) => id)),
    failures: Object.fromEntries(blocks.map(({ id }) => [id, [{ do: 'abort', reason: 'It failed.', by: OPERATOR }]])),
  });
}

function paramOptions(params: Record<string, string>): string[] {
  return Object.entries(params).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
}

async function missedFaults(site: Site, scenario: Scenario, params: Record<string, string>): Promise<string[]> {
  const missed: string[] = [];
  for (const fault of scenario.faults) {
    if (fault.spoil !== undefined) site.sh(fault.spoil);
    const argv = ['rehearse', FILE, '--operator', OPERATOR, '--answers', 'answers.yaml', '--json'];
    const result = await command(site, [...argv, ...paramOptions(params)], { ...scenario.env, ...fault.env });
    const failed = RunAnswer.parse(result.json()).run.steps.find(({ state }) => state === 'failed')?.id;
    if (failed !== fault.step) missed.push(`a fault should stop ${fault.step}, and stopped ${failed ?? 'nothing'}`);
  }
  return missed;
}

async function failedChecks(site: Site, params: Record<string, string>): Promise<string[]> {
  const { status, stdout, stderr } = await command(site, [
    'ready',
    FILE,
    '--answers',
    'answers.yaml',
    ...paramOptions(params),
  ]);
  return status === 0 ? [] : [`it is not ready: ${stdout}${stderr}`];
}

function expectOutput(site: Site, script: string, expected: string): string[] {
  const found = site.sh(script);
  return found === expected ? [] : [`${script} prints "${found}", not "${expected}"`];
}

export function rehearseStarter(scenario: Scenario, mode: 'rehearsal' | 'live'): Rehearsal {
  const isLive = mode === 'live';
  const real = [...TOOLS.split(' '), ...scenario.programs].map((name): [string, Fidelity] => [name, 'real']);
  let params: Record<string, string> = {};
  return {
    runbook: `starter-${scenario.starter}`,
    ...(isLive
      ? { variant: 'live', isLive, people: [{ name: OPERATOR, roles: ['operator'], credentialEnv: 'LAB_OPERATOR' }] }
      : {}),
    units: ['starter-programs', ...(scenario.units ?? [])],
    programs: { ...Object.fromEntries(real), systemctl: 'stand-in', docker: 'stand-in' },
    async prepare(place) {
      const site = new Site(place);
      for (const name of scenario.absent ?? []) site.addFailingStandIn(name);
      const { backup = '', ...others } = await scenario.build(site);
      params = others;
      const copied = await command(site, [
        'runbook',
        'new',
        '--from',
        scenario.starter,
        '--backup',
        backup,
        '--output',
        FILE,
      ]);
      if (copied.status !== 0) throw new Error(copied.stderr);
      const env = { ...site.env, ...scenario.env };
      return { file: FILE, params, answers: answerEverything(site), env, options: isLive ? LIVE : [] };
    },
    async check(place) {
      const site = new Site(place);
      if (isLive)
        return [...expectOutput(site, scenario.present, 'good'), ...expectOutput(site, scenario.kept ?? '', 'damaged')];
      return [
        ...(await failedChecks(site, params)),
        ...(await missedFaults(site, scenario, params)),
        ...expectOutput(site, scenario.present, 'damaged'),
        ...expectOutput(site, "find . -name '*.restore' -o -name '*-before'", ''),
      ];
    },
    finish: async (place) => new Site(place).stopServices(),
  };
}
