/** The plan's section with the commands that verify and start the kit's recovery scripts. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { joinWithAnd } from '../../../contract/wording.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { ROTATE_SECRETS, startCommand } from '../recovery-script/script/site-scripts.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlanKit } from './plan-kit.ts';
import { titleOf } from './shared-parts.ts';

const COURSE = [
  [
    'Start.',
    'The script verifies the signature and files of the kit. It asks for the key shares and the new server or cluster, and checks that target.',
  ],
  [
    'Fence.',
    'Confirm that the old site is stopped or cut off. Then select each backup: at its usual location or in the kit, and from before the damage began.',
  ],
  [
    'Cutover.',
    'Only Blackstart compares the data with production, so log in to each new site and open recent data. Then change the DNS records that the script lists, and confirm.',
  ],
  ['Release.', 'Jobs, workers and tunnels stay paused until you release them. The script asks for each one.'],
  [
    'Failures.',
    'If a command fails, fix the cause and answer “retry”. To resume after an interruption, run the same command again.',
  ],
  [
    'Clean-up.',
    'Whenever the script ends, it removes the key and the decrypted files. After a crash, its next start does that. Close the terminal, and return the share sheets.',
  ],
] as const;

const command = (line: string): Element => h('pre.command', line);

function renderScript({ file, sha256, systems }: PlanKit['scripts'][number], facts: PlanFacts): Element {
  const procedures = facts.systems.flatMap((system) => (systems.includes(system.id) ? system.procedures : []));
  const others = procedures.flatMap(({ isRebuild, runbook, title }) => (isRebuild ? [] : `${runbook} (${title})`));
  const start =
    others.length < procedures.length
      ? 'This rebuilds everything on a new target. For another runbook, add its name'
      : 'Add the name of a runbook';
  return h('div.script', [
    h('h3', joinWithAnd(systems.map((id) => titleOf(facts, id)))),
    command(`sha256sum ${file}`),
    h('p', ['Expect: ', h('code.checksum', sha256.replace(/.{8}(?!$)/gu, '$& '))]),
    command(startCommand(file)),
    others.length === 0 ? null : h('p', `${start}: ${others.join(', ')}.`),
  ]);
}

export function renderScripts(facts: PlanFacts): Element[] {
  const { kit } = facts;
  const rotation = h('p.gap', ROTATE_SECRETS);
  if (kit === null)
    return [h('p', 'The steps are scripts on the recovery kit. Pack one, and print this plan again.'), rotation];
  if (kit.scripts.length === 0)
    return [h('p', `Kit ${kit.number} has no scripts. Follow the commands in its own ${KIT_PATHS.plan}.`), rotation];
  return [
    h(
      'p',
      'The kit has one bash script for each server or cluster. Use a Linux computer that reaches the backups and the target, with room in /var/tmp for twice the unpacked backups. If a new server only has a password, first give it your SSH key, with its own login and address:',
    ),
    command('ssh-copy-id root@203.0.113.20'),
    h(
      'p',
      'Open a terminal in the kit’s folder. Run a script only if its checksum matches. A later kit has the same one, unless the steps have changed; then use the plan that was printed for that kit.',
    ),
    ...kit.scripts.map((script) => renderScript(script, facts)),
    h('h3', 'During a rebuild'),
    ...COURSE.map(([name, text]) => h('p', [h('b', name), ` ${text}`])),
    rotation,
  ];
}
