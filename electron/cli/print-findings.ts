/** Prints findings, each with the commands that fix or accept it. */
import { describeFinding, type Finding, isOpen, labelOf, nameOwners, ownerOf } from '../contract/findings.ts';
import type { HomeView } from '../contract/home.ts';
import type { ServerStatus } from '../contract/not-protected.ts';
import { addSandboxArgs, chooseSandboxArgs } from '../contract/setup-commands.ts';
import type { Session } from './session.ts';
import { DAY_MS } from '../contract/wording.ts';

/** Without it, the commands that need a runbook or a server's login are left out. */
type Known = Partial<Pick<HomeView, 'systems' | 'servers'>>;

export const addServerArgs = ({ from, via, identity, sudo, kubeconfig = '' }: ServerStatus['login']): string[] => [
  'system',
  'add',
  '--all',
  '--from',
  from,
  ...(via === '' ? [] : ['--via', via]),
  ...(identity === '' ? [] : ['--identity', identity]),
  ...(kubeconfig === '' ? [] : ['--kubeconfig', kubeconfig]),
  ...(sudo ? ['--sudo'] : []),
];

function argsOfAction(finding: Finding, { systems = [], servers = [] }: Known): string[] | undefined {
  const owner = ownerOf(finding);
  const runbook = systems.find(({ system }) => system === owner)?.main_runbook;
  const login = servers.find(({ server }) => server === finding.server)?.login;
  if (finding.server !== undefined) return login && addServerArgs(login);
  const commands = {
    open: undefined,
    check: runbook === undefined ? undefined : ['ready', runbook],
    refresh: ['system', 'refresh', owner],
    rehearse: runbook === undefined ? undefined : ['rehearse', runbook],
    add: ['system', 'add', owner, '--from', 'ssh://USER@HOST'],
    'add-backup': ['system', 'add', owner, '--backups', 'PATH'],
    'add-sandbox': addSandboxArgs(owner),
    'choose-sandbox': chooseSandboxArgs(owner),
    'open-kit': ['kit', 'open'],
    keys: ['keys', 'status'],
    compare: ['system', 'comparison', owner],
  };
  return commands[finding.action?.action ?? 'open'];
}

export function printFindings(
  { terminal, command }: Pick<Session, 'terminal' | 'command'>,
  findings: readonly Finding[],
  { title = 'Findings', ...known }: Known & { title?: string } = {},
): void {
  if (findings.length > 0) terminal.line('', `${title}:`);
  for (const [index, finding] of findings.entries()) {
    const { id, level, action, accepted, can_accept, since } = finding;
    const colour = level === 'not-ready' ? 'red' : 'amber';
    const label = isOpen(finding) ? terminal.paint(colour, labelOf(finding)) : labelOf(finding);
    const age = since !== null && Date.now() - Date.parse(since) > DAY_MS ? ` Since ${since.slice(0, 10)}.` : '';
    const reference = can_accept ? ` [${id}]` : '';
    terminal.line(`  ${nameOwners(finding)}: ${label}. ${describeFinding(finding)}${age}${reference}`);
    const next = findings[index + 1];
    const isRepeated =
      next?.accepted === undefined && next?.action?.title === action?.title && next?.server === finding.server;
    if (action === null || accepted !== undefined || isRepeated) continue;
    const args = argsOfAction(finding, known);
    terminal.line(args === undefined ? `    ${action.title}.` : `    ${action.title}: ${command(args)}`);
  }
  const example = findings.find(({ can_accept, accepted }) => can_accept && accepted === undefined);
  if (example === undefined) return;
  const accept = command(['system', 'accept', ownerOf(example), example.id, '--reason', 'REASON']);
  terminal.line(`  To accept a finding that has an [ID], run for example: ${accept}`);
}
