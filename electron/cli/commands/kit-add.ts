import { EngineError } from '../../contract/errors.ts';
import { formatBytes } from '../../contract/wording.ts';
import { addImage, type ImageServer } from '../../engine/backups/servers/add-image.ts';
import { mariaDbAdvice, mongoDbAdvice, postgresAdvice } from '../../engine/backups/servers/install-advice.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { parseSource } from '../package-source.ts';
import type { Session } from '../session.ts';
import { type ServerName, SERVERS } from '../../engine/backups/servers/pinned-builds.ts';

interface AddOptions {
  from?: string;
  save?: string;
  container?: string;
  image?: string;
}

export function kitAddCommand(): CliCommand {
  return new CliCommand('add')
    .description('add a PostgreSQL or MySQL server and its client tools for offline restores')
    .argument(
      '<server>',
      'server and version, such as postgres@16 or mysql@8.4; with --container: postgres@16, mariadb@11.8 or mongodb@8.0',
    )
    .option(
      '--from <address-or-folder>',
      'conda-forge channel URL, mirror or package folder (default: BLACKSTART_PACKAGES if set, otherwise download with micromamba, mamba or conda)',
    )
    .option('--save <folder>', 'also save the packages to this folder, for use with --from on an offline laptop')
    .option('--container <engine>', 'restore dumps in a docker or podman container (Linux only)')
    .option('--image <name>', 'with --container: the image your server uses (default: the official image)')
    .example('blackstart kit add postgres@16')
    .example('blackstart kit add postgres@16 --container podman --image postgis/postgis:16-3.5')
    .handle(async (session, server: string, options: AddOptions) => {
      if ((options.container ?? options.image) !== undefined || /^(?:maria|mongo)/iu.test(server))
        return addAsImage(session, server, options);
      const { terminal, dataDir, io } = session;
      const { addServer, requirePinnedBuild } = await import('../../engine/backups/servers/add-server.ts');
      const build = requirePinnedBuild(...parseServer(server));
      const { title } = SERVERS[build.name];
      const from = parseSource(session, options.from ?? io.env['BLACKSTART_PACKAGES'] ?? '', 'BLACKSTART_PACKAGES');
      const save = options.save === undefined ? undefined : session.path(options.save);
      const size = build.packages.reduce((sum, one) => sum + one.size, 0);
      terminal.progress(`${title} ${build.version}: ${build.packages.length} packages, ${formatBytes(size)}`);
      const progress = (doing: string): void => terminal.progress(`  ${doing}`);
      const { folder } = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
        addServer(build, { dataDir, from, save, env: io.env, signal, progress }),
      );
      terminal.document({ server: { ...build, folder } });
      terminal.line(`Added ${title} ${build.version}. It is available offline to restore tests, checks and runbooks.`);
      terminal.line(`Binaries are in ${folder}/bin.`);
      if (save !== undefined) terminal.line(`Saved the packages to ${save}.`);
    });
}

async function addAsImage(
  { terminal, dataDir, io }: Session,
  server: string,
  { container: engine, image }: AddOptions,
): Promise<void> {
  const name = imageServerOf(server);
  const advice = { postgres: postgresAdvice, mariadb: mariaDbAdvice, mongodb: mongoDbAdvice }[name];
  if (engine === undefined && image !== undefined)
    throw new EngineError('usage', '--image requires a container engine.', {
      hint: 'Add --container docker or --container podman.',
    });
  if (engine === undefined)
    throw new EngineError('usage', 'Only PostgreSQL and MySQL can be added without a container.', { hint: advice() });
  if (process.platform !== 'linux')
    throw new EngineError('usage', 'Restoring in containers is only supported on Linux.', { hint: advice() });
  const version = /^(?:postgres(?:ql)?|pg|mariadb|mongo(?:db)?)@(\d[\d.]*)$/iu.exec(server)?.[1];
  if (version === undefined)
    throw new EngineError('usage', `"${server}" cannot be added as a container.`, {
      hint: 'Specify a server and version, such as postgres@16, mariadb@11.8 (also for MySQL dumps) or mongodb@8.0. To use another image, add --image.',
    });
  terminal.progress(`Pulling the image with ${engine}`);
  const added = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    addImage(name, { dataDir, version, engine, image, env: io.env, signal }),
  );
  terminal.document({ server: { name, version, ...added } });
  terminal.line(`Added the image ${added.image}. Restore tests and checks now use it to restore dumps.`);
  terminal.line(`To undo this, delete ${added.note}.`);
}

function imageServerOf(server: string): ImageServer {
  if (/^(?:postgres|pg)/iu.test(server)) return 'postgres';
  return /^mongo/iu.test(server) ? 'mongodb' : 'mariadb';
}

function parseServer(server: string): [ServerName, string] {
  const major = /^(?:postgres(?:ql)?|pg)[@-]?(\d{1,2})$/iu.exec(server)?.[1];
  if (major !== undefined) return ['postgres', String(Number(major))];
  const series = /^mysql[@-]?(\d{1,2}(?:\.\d{1,2})?)$/iu.exec(server)?.[1];
  if (series !== undefined) return ['mysql', series];
  throw new EngineError('usage', `"${server}" is not a supported server.`, {
    hint: 'Specify a server and version, such as postgres@16 or mysql@8.4. `kit status` shows which one your backups need.',
  });
}
