/** The plan's section with the commands that verify and start the kit's recovery scripts. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { joinWithAnd } from '../../../contract/wording.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlanKit } from './plan-kit.ts';
import { titleOf } from './shared-parts.ts';

const ROTATE_SECRETS =
  'After an attack, every secret of the old site counts as stolen, and the new site has the same ones. Before the cutover, rotate the passwords, API tokens, SSH keys, TLS and CA keys, and the credentials of the backup storage. Do not simply replace a master key: its data must be re-encrypted.';

const COURSE = [
  [
    'Start.',
    'The script verifies the kit, and starts the Blackstart in it. That asks for your name, the share sheets, the new server or cluster, and the restore point.',
  ],
  ['Fence.', 'Stop the old site or cut it off, before you confirm the start.'],
  [
    'Cutover.',
    'Blackstart compares the new site with production, and runs the health checks. Then change the DNS records that it lists, and confirm.',
  ],
  [
    'Failures.',
    'If a step fails, fix the cause and retry. To resume after an interruption, run the same command again. If Blackstart does not run on this computer, follow README.txt in the kit.',
  ],
  [
    'Afterwards.',
    'Jobs stay paused, and nothing backs up the new site. The script prints how to run “normal”, which lists the remaining tasks. Return the share sheets.',
  ],
] as const;

/** None of them may hold a secret, because sudo logs their values. */
const KEPT_VARIABLES = ['SSH_AUTH_SOCK', 'SSH_OPTIONS', 'KUBECONFIG'].map((name) => `${name}="$${name}"`).join(' ');

/** Starts a script as root. sudo-rs ignores `-E`, and that of Debian 13 also ignores `--preserve-env` with names. */
export const startCommand = (file: string): string => `sudo -H env ${KEPT_VARIABLES} bash ${file}`;

const command = (line: string): Element => h('pre.command', line);

function renderScript({ file, sha256, systems }: PlanKit['scripts'][number], facts: PlanFacts): Element {
  return h('div.script', [
    h('h3', joinWithAnd(systems.map((id) => titleOf(facts, id)))),
    command(`sha256sum ${file}`),
    h('p', ['Expect: ', h('code.checksum', sha256.replace(/.{8}(?!$)/gu, '$& '))]),
    command(startCommand(file)),
  ]);
}

export function renderScripts(facts: PlanFacts): Element[] {
  const { kit } = facts;
  const rotation = h('p.gap', ROTATE_SECRETS);
  if (kit === null)
    return [h('p', 'The scripts are on the recovery kit. Pack one, and print this plan again.'), rotation];
  if (kit.scripts.length === 0)
    return [h('p', `Kit ${kit.number} has no scripts. Follow the commands in its own ${KIT_PATHS.plan}.`), rotation];
  return [
    h(
      'p',
      'The kit has one script for each server or cluster. Use a Linux computer that reaches the backups and the target, and open a terminal in the kit’s folder. Run a script only if its checksum matches. Later kits of this laptop have the same one, unless an update of Blackstart has changed it.',
    ),
    ...kit.scripts.map((script) => renderScript(script, facts)),
    h('h3', 'During the recovery'),
    ...COURSE.map(([name, text]) => h('p', [h('b', name), ` ${text}`])),
    rotation,
  ];
}
