/**
 * Records a release's stored data, which `released.gate.test.ts` checks later versions against. Run it with
 * the release's own code: copy this folder into a checkout of that commit and run `node test/released/record-release.ts
 * FOLDER`. Never re-record a release.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { split } from 'shamir-secret-sharing';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { packHome } from './archives.ts';
import { HARBOUR, VIEWS } from './views.ts';

const HERE = import.meta.dirname;
const home = mkdtempSync(join(tmpdir(), 'released-'));
const kept = process.argv[2] ?? '';
const data = join(home, 'data');

async function call(expected: number, ...argv: string[]): Promise<CommandOutput> {
  const said = await callCommand(
    { env: { PATH: process.env['PATH'] ?? '', ...HARBOUR }, cwd: home },
    ...argv,
    '--data-dir',
    data,
  );
  if (said.status !== expected)
    throw new Error(`${argv.join(' ')} ended with ${said.status}:\n${said.stdout}${said.stderr}`);
  return said;
}
const good = (...argv: string[]): Promise<CommandOutput> => call(0, ...argv);
const put = (name: string, text: string): void => writeFileSync(join(home, name), text);

async function makePeople(): Promise<void> {
  for (const [name, role] of [
    ['Mara Lind', 'operator'],
    ['Helena Brandt', 'harbour-master'],
    ['Tom Reed', 'witness'],
  ] as const)
    await good('people', 'enroll', name, '--role', role, '--passphrase-env', 'HARBOUR');
  await good('people', 'enroll', 'Otto Gone', '--role', 'witness', '--passphrase-env', 'HARBOUR');
  await good('people', 'revoke', 'otto-gone');
}

async function makeEscrow(): Promise<void> {
  mkdirSync(join(home, 'shares'));
  const shares = await split(new TextEncoder().encode('a lantern in the third window !!'), 3, 2);
  shares.forEach((share, index) => put(`shares/${index + 1}.share`, `${Buffer.from(share).toString('base64')}\n`));
  await good(
    'keys',
    'enroll',
    '--key',
    'safe-key',
    '--scheme',
    'vault',
    '--threshold',
    '2',
    '--shares',
    '3',
    '--from-dir',
    'shares',
    '--generated',
    '--title',
    'Key of the safe',
    '--by',
    'Mara Lind',
  );
  await good(
    'keys',
    'custodian',
    'set',
    '--key',
    'safe-key',
    '--share',
    String(shares[0]?.at(-1)),
    '--name',
    'Ines Vogel',
    '--role',
    'cashier',
    '--location',
    'Pier 2',
    '--by',
    'Mara Lind',
  );
  await good('keys', 'verify-share', '--key', 'safe-key', '--share', 'shares/1.share');
  await good(
    'keys',
    'verify',
    '--key',
    'safe-key',
    '--shares',
    'shares/1.share',
    'shares/3.share',
    '--operator',
    'mara-lind',
    '--operator-env',
    'HARBOUR',
  );
  await good('keys', 'export', '--key', 'safe-key', '-o', 'commitments.txt');
}

async function makeKit(): Promise<void> {
  mkdirSync(join(home, 'stick/runbooks/ferry'), { recursive: true });
  mkdirSync(join(home, 'stick/toolbox'), { recursive: true });
  for (const name of ['ferry.runbook.md', 'bookings.csv'])
    cpSync(join(HERE, name), join(home, 'stick/runbooks/ferry', name));
  put('stick/toolbox/bell', '#!/bin/sh\necho ding\n');
  await good('kit', 'sign', 'stick', '--number', '7');
  await good('kit', 'import', 'stick', '--by', 'Mara Lind');
}

/** Records a completed and signed rehearsal with its debrief. */
async function makeRehearsal(): Promise<void> {
  await call(0, 'ready', 'ferry.runbook.md', '--answers', 'answers.yaml');
  await good('rehearse', 'ferry.runbook.md', '--operator', 'mara-lind', '--answers', 'answers.yaml');
  put('wash.yaml', 'went_well: The crew was quick.\nwent_badly: The till code was on a napkin.\n');
  await good('report', 'debrief', 'last', '--answers', 'wash.yaml', '--by', 'Tom Reed');
  put('facts.yaml', 'trigger: scheduled\nretention: 7 years\n');
  await good('report', 'complete', 'last', '--answers', 'facts.yaml', '--by', 'Tom Reed');
  await good(
    'action-items',
    'add',
    '--run',
    'last',
    '--title',
    'The till code lies about',
    '--severity',
    'high',
    '--owner',
    'Ines Vogel',
    '--due',
    '2027-03-01',
    '--by',
    'Tom Reed',
  );
  await good(
    'action-items',
    'add',
    '--run',
    'last',
    '--title',
    'The bell is rusty',
    '--severity',
    'low',
    '--by',
    'Tom Reed',
  );
  await good(
    'action-items',
    'change',
    'the-bell-is-rusty',
    '--status',
    'accepted',
    '--by',
    'Helena Brandt',
    '--reason',
    'It still rings',
  );
  for (const person of ['mara-lind', 'tom-reed', 'helena-brandt'])
    await good('report', 'sign', 'last', '--as', person, '--passphrase-env', 'HARBOUR');
  for (const format of ['html', 'json', 'md', 'csv'])
    await good('report', 'last', '--format', format, '-o', `report.${format}`);
}

/** Records a scored tabletop exercise. */
async function makeTabletop(): Promise<void> {
  put(
    'table.yaml',
    `${readFileSync(join(HERE, 'answers.yaml'), 'utf8').replace(/^secrets:.*\n/mu, '')}exercise:
  plan: { title: Spring table, objectives: [{ id: tickets, text: Find the tickets }], pass_percent: 50 }
  participants: [{ name: Helena Brandt, role: harbour-master }]
  stock: [{ id: stock-dns-dead, at: 'H+0:02' }]
  scores: { stock-dns-dead: [{ verdict: met, at: 'H+0:03' }] }
  ratings: { tickets: { rating: P } }
`,
  );
  await good('tabletop', 'ferry.runbook.md', '--answers', 'table.yaml');
}

/** Records a live recovery that is part of an incident and is waiting for the crew. */
async function makeUnfinished(): Promise<void> {
  await good('service-status', 'mark', 'dns', '--by', 'Mara Lind');
  await good(
    'incident',
    'open',
    'The pier is under water',
    '--incident-start',
    new Date().toISOString(),
    '--runbook',
    'ferry-bookings',
    '--by',
    'Mara Lind',
  );
  put('half.yaml', 'decisions: { choose: south }\n');
  await call(
    5,
    'recover',
    'ferry.runbook.md',
    '--operator',
    'mara-lind',
    '--incident',
    'last',
    '--answers',
    'half.yaml',
    '--acknowledge-unsigned',
    'It is our own',
    '--proceed-not-ready',
    'The water rises',
  );
  await good('audit-log', 'export', 'last', '-o', 'unfinished.zip');
}

const readViews = async (): Promise<Record<string, unknown>> => {
  const views: Record<string, unknown> = {};
  for (const [name, argv] of Object.entries(VIEWS)) {
    const { status, stdout } = await callCommand(
      { env: { PATH: process.env['PATH'] ?? '', ...HARBOUR }, cwd: home },
      ...argv,
      '--json',
      '--data-dir',
      data,
    );
    views[name] = { status, said: JSON.parse(stdout.replaceAll(home, '‹home›')) };
  }
  return views;
};

for (const name of ['ferry.runbook.md', 'bookings.csv', 'answers.yaml']) cpSync(join(HERE, name), join(home, name));
await makePeople();
await good(
  'credentials',
  'set',
  'ferry/till',
  '--value-env',
  'TILL',
  '--in',
  'vault',
  '--vault-passphrase-env',
  'HARBOUR',
  '--by',
  'Mara Lind',
);
await makeEscrow();
await makeRehearsal();
await makeTabletop();
await makeKit();
await makeUnfinished();
await good('audit-log', 'protect-key', '--new-passphrase-env', 'HARBOUR', '--by', 'Mara Lind');

mkdirSync(kept, { recursive: true });
writeFileSync(
  join(kept, 'views.json'),
  `${JSON.stringify({ at: new Date().toISOString(), views: await readViews() })}\n`,
);
writeFileSync(
  join(kept, 'every-block.runbook.md'),
  readFileSync(join(HERE, '../fixtures/runbooks/every-block.runbook.md')),
);
packHome(home, join(kept, 'home'));
rmSync(home, { recursive: true });
