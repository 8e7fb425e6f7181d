// @needs jq, shellcheck
/** The printed steps, without a host. `test/hosts/recovery-script.slow.test.ts` follows those of a rebuild. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { printedStep } from '../../../../electron/engine/script-writer/printed-step.ts';
import { type CommandFolder, commandFolder } from '../../../support/command-folder.ts';
import { rebuildFiles } from '../../../support/rebuild-files.ts';
import { shippedRunbooks } from '../../../support/shipped-runbooks.ts';
import {
  SAMPLE_APP_KEY,
  SAMPLE_KEY,
  sampleFile,
  sampleImage,
  sampleReading,
  storeSnapshot,
} from '../../../support/snapshots.ts';
import {
  flatSteps,
  followSteps,
  shellCheck,
  stepsIn,
  stepsOf,
  writeStepFiles,
} from '../../../support/printed-steps.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import type { ConfigFile } from '../../../../electron/engine/snapshots/store/source.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { siteScripts } from '../../../../electron/engine/features/recovery-script/script/site-scripts.ts';

useCheapScryptStandIn();

let cli: CommandFolder;
const at = (...names: string[]): string => join(cli.folder, ...names);

beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

function printed(fields: object, steps: readonly object[], front = {}) {
  const written = steps.map((step) => ({ budget: '1m', ...step }));
  writeSystem(at('shop'), fields, { 'shop-restore': runbookText('shop-restore', written, front) });
  return stepsIn(at('shop'), cli.data);
}

async function follow(steps: ReturnType<typeof printed>, values: Record<string, string> = {}, typed = '') {
  await writeStepFiles(at('kit'), 'shop', steps);
  const setUp = printedStep('', { commands: ['set -o pipefail', `KIT=${at('kit')} RAM=$PWD`] });
  return followSteps([setUp, ...flatSteps(steps.procedures[0])], { folder: cli.folder, values, typed });
}

describe('a runbook', () => {
  it('asks for an at_step parameter after the step that reveals it', async () => {
    const params = { sack: { type: 'string', at_step: true, example: '20240311' } };
    const list = { id: 'list', kind: 'run', run: ['echo', 'sacks'] };
    const load = { id: 'load', kind: 'run', run: ['echo', 'loaded', '{{sack}}'], confirm_first: true };
    const steps = printed({}, [list, load], { params });
    const order = flatSteps(steps.procedures[0]).flatMap(({ commands, variables }) => [...commands, ...variables]);
    expect(order.slice(-3)).toMatchObject(['echo sacks', { name: 'sack', example: '20240311' }, 'echo loaded "$sack"']);
    expect((await follow(steps, { sack: '77' })).output).toContain('loaded 77');
  });

  it('has its parameters filled in, and asks for what is unknown', async () => {
    const params = { shop: { type: 'string', default: "Kim's $(shop)" }, day: { type: 'string', required: true } };
    const secrets = { token: { sources: ['prompt'] } };
    const steps = printed(
      {},
      [
        {
          id: 'say',
          kind: 'run',
          run: ['echo', '{{shop}} on {{day}}'],
          capture: { said: { stdout: true, type: 'string' } },
        },
        { id: 'rows', kind: 'run', run: ['echo', '{{row.n}}-{{said}}'], for_each: [{ n: 'one' }, { n: 'two' }] },
        { id: 'use', kind: 'run', run: ['sh', '-c', 'echo "length ${#TOKEN}"'], env: { TOKEN: { secret: 'token' } } },
        { id: 'own', kind: 'run', run: ['{{blackstart}}', 'status'] },
      ],
      { params, secrets },
    );
    const { isDone, output } = await follow(steps, { day: "'a Monday'", said: 'yes' }, 'hunter2');
    expect(isDone, output).toBe(true);
    expect(output).toMatch(/^Kim's \$\(shop\) on a Monday$[^]*^one-yes$[^]*^two-yes$[^]*^length 7$/mu);
    const own = flatSteps(steps.procedures[0]).at(-1);
    expect(own).toMatchObject({ commands: [], text: [expect.stringContaining('Only Blackstart')] });
  });

  it('shows no SSH port that is not set, in the plan or in the commands of a run', async () => {
    const places = { server: { ssh: 'root@shop.example.com', port: '{{port}}' } };
    const values = { port: '' };
    const steps = printed({ places, values }, [{ id: 'name', kind: 'run', on: 'server', run: ['hostname'] }]);
    expect(flatSteps(steps.procedures[0]).flatMap(({ commands }) => commands)).toContain(
      'SERVER=root@shop.example.com',
    );
    const shown = await cli.run('runbook', 'show', at('shop', 'shop-restore.runbook.md'), '--commands');
    expect(shown.stdout, shown.stderr).toContain('=server -- root@shop.example.com hostname');
  });

  it('never leaves a template or a broken line in a built-in example', async () => {
    for (const [system, runbooks] of Map.groupBy(shippedRunbooks(), ({ front }) => front.system)) {
      const steps = stepsOf(runbooks, cli.data);
      const all = steps.procedures.flatMap(flatSteps);
      expect(JSON.stringify(all)).not.toMatch(/\{\{(?!json|range|end|if|or|index|println)[a-z]|\uFDD0/u);
      expect(JSON.stringify(all)).not.toContain(runbooks[0]?.path.replace(/\/[^/]*$/u, ''));
      const functions = (await steps.files(SAMPLE_KEY)).filter(({ name }) => name.endsWith('.sh'));
      const input = [
        ...functions.map(({ bytes }) => Buffer.from(bytes).toString()),
        ...siteScripts([{ ...steps, id: system, site: null, isWholeServer: false }], { signer: '', threshold: 1 }).map(
          ({ text }) => text,
        ),
      ];
      execFileSync('bash', ['-n'], { input: input.join('\n') });
      await writeStepFiles(at('kit'), system, steps);
    }
    expect(shellCheck(at('kit'))).toBe('');
  });
});

describe('a restore in place', () => {
  const restore = { id: 'files', kind: 'restore', backup: 'files', on: 'files', point_of_no_return: true };

  it('replaces a folder, and keeps the previous files', async () => {
    const target = at("it's $(touch pwned)");
    for (const folder of [target, at('source'), at('nas')]) mkdirSync(folder);
    writeFileSync(at('source', 'invoice.txt'), 'restored');
    writeFileSync(join(target, 'ransom.txt'), 'previous');
    execFileSync('tar', ['-czf', at('nas', 'files-1.tar.gz'), '-C', at('source'), '.']);
    writeFileSync(at('nas', 'files-2.tar.gz'), readFileSync(at('nas', 'files-1.tar.gz')).subarray(0, 60));
    const backups = { files: { at: at('nas', 'files-*.tar.gz'), only: '.' } };
    const steps = printed({ backups, places: { files: { folder: target } } }, [restore]);

    expect((await follow(steps, { BACKUP_FILES: at('nas', 'files-2.tar.gz') })).isDone).toBe(false);
    expect(existsSync(join(target, 'ransom.txt'))).toBe(true);
    const { isDone, output } = await follow(steps, { BACKUP_FILES: at('nas', 'files-1.tar.gz') });
    expect(isDone, output).toBe(true);
    expect(readFileSync(join(target, 'invoice.txt'), 'utf8')).toBe('restored');
    expect(existsSync(join(target, 'ransom.txt'))).toBe(false);
    expect(globSync('*blackstart-before_*/ransom.txt', { cwd: cli.folder })).toHaveLength(1);
    expect(globSync('**/pwned', { cwd: cli.folder })).toEqual([]);
  });

  it('gives no command for a backup whose format is unknown', () => {
    const steps = printed({ backups: { files: { at: '/mnt/nas/files' } }, places: { files: { folder: '/srv' } } }, [
      restore,
    ]);
    expect(flatSteps(steps.procedures[0])).toMatchObject([{ commands: [], isGap: true }]);
  });

  it('reads a Borg repository from the location that the operator gives', () => {
    const backups = { files: { at: '/home/kim/repo', engine: 'borg', only: '.' } };
    printed({ backups, places: { files: { folder: '/srv' } } }, [restore]);
    const steps = stepsIn(at('shop'), cli.data).procedures[0]?.stages.flatMap((stage) => stage.steps) ?? [];
    expect(steps.flatMap(({ commands }) => commands)).toContain(
      '(cd shop-files && borg extract --numeric-ids "$COPY_OF_FILES"::"$BACKUP_FILES") || discard shop-files',
    );
  });

  it('reads the credentials of a bucket from the kit', () => {
    const backups = {
      files: { at: 's3://backups/shop/files-*.tar.zst', endpoint: 'https://s3.example.com', only: '.' },
    };
    const places = { server: { ssh: 'root@shop.example.com', port: 2222 }, files: { folder: '/srv', on: 'server' } };
    const steps = printed({ backups, places }, [restore]);
    expect(flatSteps(steps.procedures[0]).flatMap(({ commands }) => commands)).toEqual(
      expect.arrayContaining([
        'SERVER=ssh://root@shop.example.com:2222',
        'age -d -i "$KEY" "$KIT"/secrets/shop/s3-backups.age > "$RAM"/s3.env',
        'aws --endpoint-url=https://s3.example.com s3 cp s3://backups/shop/"$BACKUP_FILES" ./"$BACKUP_FILES"',
        expect.stringContaining('zstd -dc ./"$BACKUP_FILES" | tar_with_attributes --extract'),
        'restore_files shop-files',
      ]),
    );
    expect(steps.programs).toEqual(expect.arrayContaining(['aws', 'zstd']));
  });
});

describe('the kit', () => {
  it('is asked for the file if a bucket has two logins', () => {
    const login = (name: string) => ({
      at: `s3://backups/${name}-*.tar`,
      credentials: `keychain:s3/${name}`,
      only: '.',
    });
    const fields = { backups: { logs: login('logs'), files: login('files') }, places: { files: { folder: '/srv' } } };
    const restores = ['logs', 'files'].map((backup) => ({
      id: backup,
      kind: 'restore',
      backup,
      on: 'files',
      point_of_no_return: true,
    }));
    const lines = flatSteps(printed(fields, restores).procedures[0]).flatMap(({ commands }) => commands);
    const storage = [
      { system: 'shop', at: 's3://backups/logs-*.tar', file: 'first.age' },
      { system: 'shop', at: 's3://backups/files-*.tar', file: 'first.2.age' },
    ];
    cli.write('contents.json', JSON.stringify({ storage }));
    const last = lines.findLast((line) => line.startsWith('age ')) ?? '';
    const script = `KIT=${cli.folder} RAM=${cli.folder}; age() { echo "$4"; }; ${last}`;
    execFileSync('sh', ['-ec', script]);
    expect(readFileSync(at('s3.env'), 'utf8')).toBe(`${at('first.2.age')}\n`);
  });
});

describe('a rebuild', () => {
  async function store(version: string, now: number, config: ConfigFile[] = []) {
    const reading = await sampleReading({ images: { web: await sampleImage(`shop/web:${version}`) }, files: config });
    const snapshot = await storeSnapshot(cli.data, reading, { now });
    const fields = {
      system: 'shop',
      places: { server: { ssh: 'root@old' } },
      works: { http: 'https://shop.example.com/' },
      snapshot: { compose: 'shop', on: 'server' },
    };
    const files = rebuildFiles(snapshot, fields, []);
    for (const name of ['system.yaml', 'shop-rebuild.runbook.md']) cli.write(name, files[name] ?? '');
    return { id: snapshot.id, steps: stepsIn(cli.folder, cli.data) };
  }

  it('names the old site and the URL of the health check', async () => {
    const steps = flatSteps((await store('1.0', Date.now())).steps.procedures[0]);
    const textOf = (title: string) => steps.find((step) => step.title.includes(title))?.text.join(' ');
    expect(textOf('fence the old site')).toContain('root@old');
    expect(textOf('health check')).toContain('https://shop.example.com/');
  });

  it('generates scripts that pass ShellCheck', async () => {
    await writeStepFiles(
      at('kit'),
      'shop',
      (await store('1.0', Date.now(), [sampleFile('/srv/shop/proxy.conf', 'listen 192.0.2.10')])).steps,
    );
    expect(shellCheck(at('kit'))).toBe('');
  });

  it('puts back the program and settings of a systemd service after their folder is restored', async () => {
    const lists = { units: [], accounts: [], groups: [], packages: [], other_packages: [] };
    const folder = { id: 'folder:/srv/shop', name: '/srv/shop', path: '/srv/shop', workloads: [] };
    const reading = await sampleReading({
      deployment: {
        runtime: { kind: 'systemd', version: '252', package_manager: null, ...lists },
        data: [{ ...folder, kind: 'folder', owner: null, size: null, files_of: null }],
      },
    });
    for (const image of reading.deployment.images) image.names = ['/srv/shop/bin'];
    const snapshot = await storeSnapshot(cli.data, reading, { now: Date.now() });
    const fields = {
      system: 'shop',
      places: { server: { ssh: 'root@old' } },
      backups: { files: { at: '/mnt/nas/files.tar', only: '.' } },
      snapshot: { systemd: ['web.service'], on: 'server' },
    };
    const files = rebuildFiles(snapshot, fields, [{ backup: 'files', item: folder.id }]);
    for (const name of ['system.yaml', 'shop-rebuild.runbook.md']) cli.write(name, files[name] ?? '');
    const lines = flatSteps(stepsIn(cli.folder, cli.data).procedures[0]).flatMap(({ commands }) => commands);
    expect(lines.join('\n')).toMatch(
      /^restore_[^]*^install_programs --skip-old-files[^]*config\.tar.* --skip-old-files[^]*start\.sh/mu,
    );
  });

  it('keeps a file that the configuration replaces', async () => {
    const path = cli.write("app's.env", 'rotated key');
    const { steps } = await store('1.0', Date.now(), [sampleFile(path, 'old key')]);
    const script = (await steps.files(SAMPLE_KEY)).find(({ name }) => name.endsWith('keep-config.sh.age'));
    // As root, the script would write to /var/lib.
    chmodSync(cli.write('id', '#!/bin/sh\necho 1000\n'), 0o755);
    const env = { HOME: cli.folder, PATH: `${cli.folder}:${process.env['PATH'] ?? ''}` };
    const output = execFileSync('sh', { input: script?.bytes ?? '', env, encoding: 'utf8' });
    expect(readFileSync(/^Kept: (.*app's\.env)$/mu.exec(output)?.[1] ?? '', 'utf8')).toBe('rotated key');
  });

  it('prints the same steps for a newer snapshot, and has secrets only in encrypted files', async () => {
    const first = await store('1.0', Date.now() - 60_000);
    const second = await store('2.0', Date.now());
    expect(second.steps.procedures).toEqual(first.steps.procedures);
    expect(second.steps.snapshot).toBe(second.id);
    const files = await second.steps.files(SAMPLE_KEY);
    const namesWith = (text: string): string[] =>
      files.filter(({ bytes }) => Buffer.from(bytes).includes(text)).map(({ name }) => name);
    expect(namesWith(SAMPLE_APP_KEY)).toEqual(['shop-rebuild/config.tar.age']);
    expect(namesWith('blackstart-kept')).toEqual(['shop-rebuild/keep-config.sh.age']);
    expect(JSON.stringify(second.steps.procedures)).toMatch(/keep-config\.sh.*config\.tar/u);
    expect(namesWith('shop/web:2.0')).toContain('shop-rebuild/index/manifest.json');
    const named = JSON.stringify(second.steps.procedures).matchAll(/\$R\\"\/([\w.-]+)/gu);
    for (const [, name] of named)
      expect(
        files.some((one) => one.name.startsWith(`shop-rebuild/${name}`)),
        name,
      ).toBe(true);
  });
});
