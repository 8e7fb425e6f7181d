import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connectPostgres } from '../../../electron/engine/databases/postgres/connect.ts';
import { asRoot, withSudo } from '../../../electron/engine/runbooks/system-file/targets/command-wrappers.ts';
import { toArgv } from '../../../electron/engine/base/shell/placed-command.ts';
import { commandFolder } from '../../support/command-folder.ts';

it.skipIf(process.platform === 'win32')('uses sudo only if the login is not root', () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const standIn = (name: string, line: string) =>
    writeFileSync(join(cli.folder, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  standIn('sudo', 'echo sudo "$@"');
  const [program = '', ...args] = asRoot({ argv: ['echo', 'a  $b'], env: {} }).argv;
  const runAs = (uid: number): string => {
    standIn('id', `echo ${uid}`);
    return execFileSync(program, args, { env: { PATH: `${cli.folder}:/usr/bin:/bin` }, encoding: 'utf8' });
  };
  expect([runAs(0), runAs(1000)]).toEqual(['a  $b\n', 'sudo -n -u root -- echo a  $b\n']);
});

it.skipIf(process.platform === 'win32').each([asRoot, withSudo])('gives sudo no secret to log', (elevate) => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const sudoStandIn = '#!/bin/sh\necho "sudo has: $TOKEN"; shift 4; exec "$@"\n';
  writeFileSync(join(cli.folder, 'sudo'), sudoStandIn, { mode: 0o755 });
  writeFileSync(join(cli.folder, 'id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
  const file = cli.write('token', 'made-up-token');
  const argv = toArgv(elevate({ argv: ['printenv', 'TOKEN'], env: { TOKEN: { secret: 'token' } } }));
  const [program = '', ...args] = argv.map((word) => word.replace('{{secret_file:token}}', file));
  const shown = execFileSync(program, args, { env: { PATH: `${cli.folder}:/usr/bin:/bin` }, encoding: 'utf8' });
  expect(shown).toBe('sudo has: \nmade-up-token\n');
});

it('lets the account of a database load its password, so that sudo does not log it', () => {
  const place = { postgres: 'shop', password: 'db_password' };
  const { argv, env } = connectPostgres(place, { parent: { ssh: 'kim@db.example.com' }, resolvePath: String }).enter({
    argv: ['psql'],
    env: {},
  });
  expect([argv.slice(0, 6), env]).toEqual([['sudo', '-n', '-u', 'postgres', '--', 'sh'], {}]);
  expect(argv).toContain('{{secret_file:db_password}}');
});
