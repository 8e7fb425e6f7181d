import { existsSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { COUNT_LIMITS, DEPTH_LIMITS, formatSizeLimit, SIZE_LIMITS } from '../../electron/contract/limits.ts';
import { readAudienceContacts } from '../../electron/engine/recovery/comms/contact-cards.ts';
import { type CommandFolder, commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

const times = (count: number, text: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index)).join('');
const LOOK = wikiStep('look', 'kind: manual\nconfirm: It runs.');
const check = (fields: string): string =>
  `\`\`\`yaml check\n{ id: c, title: C, severity: blocker, expires: 1d, ${fields} }\n\`\`\`\n`;

/** Returns the command's stdout, stderr and exit code as one string. */
async function say(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await here.run(...argv);
  return `${stdout}${stderr}status ${status}`;
}

describe('a 3 GB file that is passed by mistake', () => {
  beforeEach(() => {
    // The file is sparse, so it uses no disk space, but it is too large for Node to read into memory.
    truncateSync(here.write('huge', ''), 3 * 1024 ** 3);
    here.write('w.runbook.md', wikiRunbook(LOOK));
  });

  it.each([
    ['rehearse w.runbook.md --answers huge', '4 MiB'],
    ['report verify huge', '128 MiB'],
    ['audit-log witnessed huge', '64 MiB'],
    ['audit-log match --file huge', '64 MiB'],
    ['keys verify-share --public-hashes huge --share huge', '4 MiB'],
    ['runbook import huge', '16 MiB'],
  ])('is rejected without being read: %s', async (command, limit) => {
    expect(await say(...command.split(' '))).toMatch(
      new RegExp(`huge is too large: the limit is ${limit}[^]*status 4$`, 'u'),
    );
  });

  it('is rejected as an anchor', async () => {
    await here.run('rehearse', 'w.runbook.md');
    expect(await say('audit-log', 'verify', '--anchor', 'huge')).toMatch(
      /huge is not a valid checkpoint[^]*status 1$/u,
    );
  });

  it.each(['kind: tls, cert: huge', 'kind: credential, what: aws, path: huge', 'kind: contacts, path: huge'])(
    'fails the check with %s',
    async (fields) => {
      here.write('w.runbook.md', wikiRunbook(check(fields) + LOOK));
      expect(await say('ready', 'w.runbook.md')).toMatch(/huge is too large[^]*status 1$/u);
    },
  );

  it('is rejected as a secret, before and during the run', async () => {
    const step = wikiStep('use', 'kind: run\nrun: [cat, "{{secret_file:pw}}"]');
    here.write('w.runbook.md', wikiRunbook(step, 'secrets: { pw: { sources: [prompt] } }\n'));
    here.write('a.yaml', 'secrets: { pw: { file: huge } }');
    for (const command of [['ready'], ['rehearse']])
      expect(await say(...command, 'w.runbook.md', '--answers', 'a.yaml')).toContain('too large: the limit is 1 MiB');
  });

  it('is rejected as a message, by the linter and during the run', async () => {
    const audience = '```yaml audience\nid: staff\nchannels: [email]\n```\n';
    here.write(
      'w.runbook.md',
      wikiRunbook(audience + wikiStep('tell', 'kind: notify\naudience: staff\ntemplate_file: huge')),
    );
    for (const command of [['runbook', 'lint'], ['rehearse']])
      expect(await say(...command, 'w.runbook.md')).toContain('too large: the limit is 256 KiB');
  });

  it('has a different exit status from an unreadable file', async () => {
    expect(await say('audit-log', 'witnessed', '.')).toMatch(/is a folder[^]*status 3$/u);
    expect(await say('report', 'verify', 'nothing')).toMatch(/Cannot read the file[^]*status 3$/u);
  });
});

describe('the limits allow', () => {
  it('500 steps with as much text as those of the shipped runbooks', () => {
    const prose = times(16, () => 'Say why this is done, what to look at, and whom to ask if it fails.\n');
    const step = (n: number): string => `${wikiStep(`s${n}`, 'kind: run\nrun: [echo, done]')}\n${prose}`;
    const { runbook, findings } = parseRunbook(Buffer.from(wikiRunbook(times(500, step))), 'w.runbook.md');
    expect([runbook?.steps.length, findings]).toEqual([500, []]);
  });

  it('a directory above 1 MiB, in readiness and in the run', async () => {
    const person = (n: number): string =>
      `  - name: Person ${n}\n    role: ${'Engineer on call, '.repeat(10)}harbour\n    phone: '+49 711 2345${n}'\n`;
    here.write('contacts.yaml', `staff:\n${times(5000, person)}`);
    const audience = '```yaml audience\nid: staff\npeople: contacts.yaml#staff\nchannels: [email]\n```\n';
    const path = here.write(
      'w.runbook.md',
      wikiRunbook(check('kind: contacts, path: contacts.yaml') + audience + LOOK),
    );
    expect(await say('ready', path)).toMatch(/5,?000 people have contact details/u);
    const { runbook } = parseRunbook(readFileSync(path), path);
    const people = (): number[] | undefined =>
      runbook?.audiences.map((one) => readAudienceContacts(runbook, here.folder, one, 0).people.length);
    expect(people()).toEqual([5000]);
    here.write('contacts.yaml', `staff:\n${person(1)}`);
    expect(people()).toEqual([1]);
  });

  it('1,000 photos on a step, each named in the report', async () => {
    const photos = Array.from({ length: 1000 }, (_, n) => here.write(`IMG_20261225_${n}.jpg`, `photo ${n % 10}`));
    here.write('w.runbook.md', wikiRunbook(wikiStep('look', 'kind: manual\nconfirm: It runs.\nevidence: photo')));
    here.write('a.yaml', JSON.stringify({ confirmations: { look: { evidence: photos } } }));
    expect(await say('rehearse', 'w.runbook.md', '--answers', 'a.yaml')).toMatch(/status 0$/u);
    const report = await say('report', 'last', '--format', 'json');
    expect(new Set(report.match(/IMG_\w+\.jpg/gu)).size).toBe(1000);
  });
});

describe('deep nesting is rejected with a clear error', () => {
  const json = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
  const indented = times(1500, (n) => `${' '.repeat(n)}k:\n`);
  const emphasis = `${'*a '.repeat(6000)}x${' b*'.repeat(6000)}`;

  it.each([
    ['blocks.html', '<div>'.repeat(100_000)],
    ['bold.html', `<p>${'<span>'.repeat(10_000)}x`],
    ['lists.html', '<ul><li>'.repeat(600)],
    ['quotes.md', `${'>'.repeat(10_000)} x`],
    ['emphasis.md', emphasis],
    ['stars.md', `${'*'.repeat(12_000)}x${'*'.repeat(12_000)}`],
    ['job.json', json],
    ['job.xml', `<joblist>${'<a>'.repeat(20_000)}${'</a>'.repeat(20_000)}</joblist>`],
  ])('in %s to import', async (name, text) => {
    const said = await say('runbook', 'import', here.write(name, text), '--output', 'new.runbook.md');
    expect(said).toMatch(/cannot be imported[^]*Reduce the nesting[^]*status 4$/u);
    expect(existsSync(join(here.folder, 'new.runbook.md'))).toBe(false);
  });

  it.each([
    ['a heading', LOOK.replace('### look', `### ${emphasis}`), 'nested more than 100 levels'],
    ['pictures', `${LOOK}\n${'!['.repeat(3000)}x${'](a)'.repeat(3000)}`, 'nested more than 100 levels'],
    [
      'a condition',
      LOOK.replace('kind', `when: "${'('.repeat(400)}true${')'.repeat(400)}"\nkind`),
      'nested more than 32 levels',
    ],
  ])('in %s of a runbook', async (_, body, words) => {
    expect(await say('runbook', 'lint', here.write('w.runbook.md', wikiRunbook(body)))).toContain(words);
  });

  it('but asterisks in code or around a title do not count as nesting', () => {
    const patterns = `\`\`\`text\n${times(200, (n) => `*.${n}\n`)}${times(200, (n) => `${n}.*\n`)}\`\`\``;
    const body = `${LOOK}\n${patterns}\n\n${'*'.repeat(80)}Careful${'*'.repeat(80)}\n`;
    expect(parseRunbook(Buffer.from(wikiRunbook(body)), 'w.runbook.md').findings).toEqual([]);
  });

  it.each([
    ['brackets', `services: ${json}`],
    ['indentation', indented.replace('k', 'services')],
  ])('in answers and in a Compose file, by %s', async (_, text) => {
    here.write('w.runbook.md', wikiRunbook(LOOK));
    const path = here.write('compose.yaml', text);
    expect(await say('ready', 'w.runbook.md', '--answers', path)).toMatch(/more than 32 levels deep[^]*status 4$/u);
    expect(await say('cover', path)).toContain('nested more than 512 levels deep');
  });

  it('in a report', async () => {
    const path = here.write('r.json', `{"blackstart_report":1,"identity":{"run":${json}}}`);
    expect(await say('report', 'verify', path)).toMatch(/nested more than 512 levels deep[^]*status 1$/u);
  });

  it.each(['verify: [{ json: /0, equals: 1 }]', 'capture: { first: { json: /0, type: string } }'])(
    'in program output, for %s',
    async (yaml) => {
      const step = wikiStep('ask', `kind: run\nrun: [cat, ${here.write('deep.json', json)}]\n${yaml}`);
      const said = await say('rehearse', here.write('w.runbook.md', wikiRunbook(step)));
      expect(said).toMatch(/nested more than 512 levels deep[^]*status 1$/u);
    },
  );
});

it('the page about limits states every input limit', () => {
  const [, table = ''] = readFileSync(new URL('../../docs/dev/limits.md', import.meta.url), 'utf8').split(
    '## Input limits',
  );
  for (const bytes of Object.values(SIZE_LIMITS)) expect(table).toContain(`| ${formatSizeLimit(bytes)} |`);
  for (const count of [...Object.values(COUNT_LIMITS), ...Object.values(DEPTH_LIMITS)])
    expect(table).toContain(count.toLocaleString('en'));
});
