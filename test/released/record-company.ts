/**
 * Records a release's saved systems, share sheets, tabletop exercise and incident. Run it like `record-release.ts`,
 * with mongod and mongorestore on the PATH.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';
import { packHome } from './archives.ts';
import {
  backUpDatabases,
  backUpFiles,
  callCompany,
  COMPANY_HOME,
  COMPANY_VIEWS,
  inCompany,
  SAVED_FROM,
} from './company-home.ts';
import { readShown, type Shipped } from './shipped.ts';

const kept = process.argv[2] ?? '';
const BY = ['--by', 'Kim Lee'];
const put = (name: string, text: string): void => writeFileSync(inCompany(name), text);

async function good(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await callCompany(...argv);
  if (status !== 0) throw new Error(`${argv.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

async function saveSystems(): Promise<Shipped[]> {
  backUpFiles();
  backUpDatabases();
  await good('prove', 'nas/recipes', '--no-save', '--report', 'proof.html', ...BY);
  const saved: Shipped[] = [];
  for (const [name, backups] of Object.entries(SAVED_FROM)) {
    const into = join('systems', name);
    mkdirSync(inCompany(into), { recursive: true });
    const paths = backups.map((backup) => join('nas', backup));
    await good('prove', ...paths, '--save', '--name', name, '--into', into, ...BY);
    saved.push(readShown(await good('runbook', 'show', join(into, `${name}.runbook.md`), '--json')));
  }
  await good('runbook', 'add', 'systems/recipes/recipes.runbook.md', '--sign', ...BY);
  return saved;
}

async function makeEscrow(): Promise<void> {
  mkdirSync(inCompany('encrypted'));
  put('identity.txt', `${await ageBackup(inCompany('encrypted'))}\n`);
  await good(
    'keys',
    'create',
    '--key',
    'bakery',
    '--backups',
    'encrypted',
    '--secret-file',
    'identity.txt',
    '--people',
    'Nina,Tomas,Aylin',
    '--threshold',
    '2',
    '--folder',
    'sheets',
    ...BY,
  );
  const typed = [1, 2, 3].map((x) => {
    put(`sheets/typed-${x}.txt`, typedPage(x, readFileSync(inCompany(`sheets/sheet-${x}.html`), 'utf8')));
    return `sheets/typed-${x}.txt`;
  });
  await good('keys', 'read-back', '--key', 'bakery', '--sheets', ...typed, ...BY);
}

async function recoverInIncident(): Promise<void> {
  const outage = new Date().toISOString();
  await good(
    'incident',
    'open',
    'The recipes are gone',
    '--incident-start',
    outage,
    '--runbook',
    'recipes-restore',
    ...BY,
  );
  const { steps } = readShown(await good('runbook', 'show', 'recipes-restore', '--json'));
  const ofKind = (...kinds: string[]): string[] => Object.keys(steps).filter((id) => kinds.includes(steps[id] ?? ''));
  put(
    'live.yaml',
    JSON.stringify({
      confirmations: Object.fromEntries(ofKind('manual', 'notify').map((id) => [id, { note: 'Nina was told' }])),
      point_of_no_return: { restore: 'restore' },
    }),
  );
  await good('recover', 'recipes-restore', '--operator', 'kim-lee', '--incident', 'last', '--answers', 'live.yaml');
  await good('incident', 'close', '--recovered', 'yes', '--open', 'Buy a second disk', ...BY);
  await good('report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'KIM');
  await good('incident', 'report', '-o', 'outage.html');
  await good('report', 'last', '--format', 'csv', '-o', 'outage.csv');
}

async function holdTabletop(): Promise<void> {
  put(
    'flood.scenario.md',
    `# The bakery is flooded

Length: 45 min

## Story

Water stands in the server room of {{organisation|the bakery}}.

## Objectives

- Get back to work from another place

## 10 min: The power is cut

For: IT, management

The fire brigade switches off the whole building.

### Questions

- Where do people work tomorrow?

### Expected actions

- Name a place, and tell the staff (within 10 min, 20 points)

### Note for the facilitator

Ask who has the phone numbers at home.
`,
  );
  put(
    'table.yaml',
    `exercise:
  participants: [{ name: Zoë Ångström, role: IT }, { name: Søren Strauß, role: management }]
  scores: { the-power-is-cut: [{ verdict: met }] }
  ratings: { objective-1: { rating: S, reason: The phone list was wet } }
  notes:
    - { kind: decision, text: Bake at the mill, who: Søren Strauß }
    - { kind: lesson, text: Laminate the phone list, owner: Zoë Ångström }
  end: 'H+0:45'
`,
  );
  await good('tabletop', 'run', './flood.scenario.md', '--answers', 'table.yaml', '--facilitator', 'Kim Lee');
  await good('report', 'sign', 'last', '--as', 'kim-lee', '--passphrase-env', 'KIM');
  for (const format of ['html', 'md']) await good('report', 'last', '--format', format, '-o', `tabletop.${format}`);
}

rmSync(COMPANY_HOME, { recursive: true, force: true });
mkdirSync(COMPANY_HOME);
for (const name of ['Kim Lee', 'Søren Strauß', 'Ада Lovelace'])
  await good('people', 'enroll', name, '--role', 'operator', '--passphrase-env', 'KIM');
const saved = await saveSystems();
await makeEscrow();
await recoverInIncident();
await holdTabletop();

const views: Record<string, unknown> = {};
for (const [name, argv] of Object.entries(COMPANY_VIEWS)) {
  const { status, stdout } = await callCompany(...argv, '--json');
  views[name] = { status, said: JSON.parse(stdout) };
}
mkdirSync(kept, { recursive: true });
writeFileSync(join(kept, 'company.json'), `${JSON.stringify({ at: new Date().toISOString(), views, saved })}\n`);
packHome(COMPANY_HOME, join(kept, 'company'), ['./nas']);
rmSync(COMPANY_HOME, { recursive: true });
