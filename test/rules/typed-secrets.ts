/** What an operator can type into a run, each with a marker of its own, and a live run that gets all of it. */
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { RunCommand } from '../../electron/contract/run.ts';
import type { LiveRun } from '../../electron/engine/recovery/run/manager/live-run.ts';
import { type RunLab, step } from '../support/run-lab.ts';

/** The plus sign makes its URL encoding differ. */
export const markerOf = (input: string): string => `M4rk+${hash('sha256', input).slice(0, 14)}`;

/** What a program prints to show that it got the secret. */
export const receiptOf = (secret: string): string => hash('sha256', secret);

/** Prints the receipt for a secret on stdin, and leaks it in every form, as a verbose client does. */
export const CLIENT = `#!/bin/sh
secret=$(cat)
printf %s "$secret" | openssl dgst -sha256
for before in '' a ab; do printf %s "$before$secret" | openssl base64; done
printf '%s\\n' "$secret" "$(printf %s "$secret" | sed 's/+/%2B/')"
`;

/** Records the arguments of the processes between it and the engine. */
const WITNESS = `#!/bin/sh
pid=$PPID
while [ "$pid" != ${process.pid} ] && [ "$pid" -gt 1 ]; do
  ps -o args= -ww -p "$pid"
  pid=$(($(ps -o ppid= -p "$pid")))
done >>"\${0%/*}/../arguments/witness"
exec "\${0%/*}/client"
`;

/** The steps of the run that ask for a secret. The front matter declares it, and the command passes it to `witness`. */
const ASKED: Record<string, { front: string; fields: string }> = {
  'a prompt': {
    front: 'secrets: { login: { sources: [prompt] } }',
    fields: 'run: [witness]\nstdin: { secret: login }',
  },
  'a blank': {
    front: 'your_stripe_key: { type: string, prompt: <your-stripe-key>, at_step: true }',
    fields: `run: [bash, -c, "printf %s '{{your_stripe_key|sh}}' | witness"]`,
  },
  'a blank that is marked as secret': {
    front: 'pin: { type: string, prompt: <pin>, at_step: true, secret: true }',
    fields: `run: [bash, -c, "witness <<'END'\\n{{pin}}\\nEND"]`,
  },
  'a blank of an earlier import': {
    front: `hook: { type: string, prompt: '<your-webhook-secret> in "hook=<your-webhook-secret>"', required: true }`,
    fields: `run: [sh, -c, 'printf %s "$HOOK" | witness']\nenv: { HOOK: '{{hook}}' }`,
  },
};

/** Ad-hoc commands, in which `%` is the secret. */
const COMMANDS = [
  `PGPASSWORD=% sh -c 'printenv PGPASSWORD | client'`,
  'export MYSQL_PWD=%;printenv MYSQL_PWD | client',
  `STRIPE_KEY='%' printenv STRIPE_KEY`,
  'echo mysql -u root -p% shop',
  'echo redis-cli -a % ping',
  'echo psql postgres://shop:%@db/shop',
  'echo curl -u kim:% https://shop.test',
  `echo curl -H 'Authorization: Bearer %'`,
  'echo vault login --token %',
  `echo "ALTER ROLE shop PASSWORD '%'"`,
];

const KNOWN = markerOf('a prompt');
/** Each text has the secret of the prompt too, which only the redactor can know. */
const TEXTS: Record<string, (text: string) => RunCommand> = {
  'a note': (text) => ({ do: 'note', step: null, text }),
  'a status update': (text) => ({ do: 'status', whom: 'Team', text, expected_at: null, next_at: null }),
  'the reason for a retry': (reason) => ({ do: 'retry', step: 'fail', reason }),
  'the reason for a change': (reason) => ({ do: 'change', name: 'site', value: 'b', reason, step: null, repeat: [] }),
  'pasted output': (output) => ({ do: 'done', step: 'fail', reason: 'Ran it', pasted: { output, exit_code: 0 } }),
  'the note of a confirmation': (note) => ({ do: 'confirm', step: 'tell', note }),
  'a handover': (done) => ({
    do: 'handover',
    outgoing: { person: 'olga', passphrase: markerOf('a passphrase') },
    incoming: { person: 'ivan', passphrase: markerOf('a passphrase') },
    done,
    running: 'nothing',
    worries: 'nothing',
  }),
  'the reason for an abort': (reason) => ({ do: 'abort', reason }),
};

export const TYPED_INPUTS = [
  ...[ASKED, TEXTS].flatMap((rows) => Object.keys(rows)),
  ...COMMANDS,
  'a passphrase',
  'the password of a command',
  'a parameter',
  'a changed parameter',
  'the description',
  'the reason for the start',
];

const sentence = (input: string): string => `I ran PGPASSWORD=${markerOf(input)} psql`;

export function writePrograms(folder: string): { PATH: string } {
  for (const name of ['bin', 'arguments']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'bin/client'), CLIENT, { mode: 0o755 });
  writeFileSync(join(folder, 'bin/witness'), WITNESS, { mode: 0o755 });
  return { PATH: `${join(folder, 'bin')}:${process.env['PATH']}` };
}

function writeRunbook(lab: RunLab): string {
  const asked = Object.entries(ASKED).map(([input, { fields }], index) =>
    step(
      `ask-${index}`,
      `kind: run\n${fields}\nconfirm_first: false\nexpect: { contains: '${receiptOf(markerOf(input))}' }`,
    ),
  );
  const [secrets, ...blanks] = Object.values(ASKED).map(({ front }) => front);
  const params = ['params:', 'site: { type: string, default: a }', ...blanks].join('\n  ');
  const fail = step('fail', `kind: run\nrun: ['false', '{{site}}']\nconfirm_first: false`);
  const manual = ['tell', 'end'].map((id) => step(id, 'kind: manual\nconfirm: Done.'));
  const front = [secrets, params, 'source: { document: plan.md, imported: true }'].join('\n');
  return lab.write([...asked, fail, ...manual].join(''), front);
}

/** @returns The finished run, and everything that its screens were given. */
export async function typeEverySecret(lab: RunLab): Promise<{ live: LiveRun; shown: string }> {
  for (const name of ['Olga', 'Ivan'])
    await lab.people.enroll({ name, roles: ['operator'], passphrase: markerOf('a passphrase') });
  const request = {
    id: writeRunbook(lab),
    mode: 'live',
    operator: 'olga',
    what: sentence('the description'),
    proceed_not_ready: sentence('the reason for the start'),
  } as const;
  const params = { site: `postgres://shop:${markerOf('a parameter')}@db` };
  await expect(lab.runs.start({ ...request, params }, 'auto')).rejects.toMatchObject({ code: 'usage' });
  const live = await lab.runs.start({ ...request, params: {} }, 'auto');
  const views: unknown[] = [];
  const send = async (command: RunCommand): Promise<void> => {
    await live.whenIdle();
    views.push(live.view());
    await lab.runs.executeCommand(live.id, command);
    await live.commands.ended();
  };

  for (const [index, input] of Object.keys(ASKED).entries())
    await send({ do: 'secret', step: `ask-${index}`, value: markerOf(input) });
  const value = `postgres://shop:${markerOf('a changed parameter')}@db`;
  const change = send({ do: 'change', name: 'site', value, reason: 'Moved', step: null, repeat: [] });
  await expect(change).rejects.toMatchObject({ code: 'usage' });
  const typed = [
    ...COMMANDS.map((text) => ({ text: text.replace('%', markerOf(text)) })),
    { text: 'printenv PASSWORD | client', password: markerOf('the password of a command') },
  ];
  for (const [index, command] of typed.entries()) {
    await send({ do: 'command', target: 'laptop', step: null, ...command });
    await send({ do: 'keep-output', number: index + 1 });
  }
  for (const [input, command] of Object.entries(TEXTS)) await send(command(`${sentence(input)}, then ${KNOWN}`));
  await live.whenIdle();
  return { live, shown: JSON.stringify([...views, lab.runs.view(live.id)]) };
}
