import { EngineError } from '../../contract/errors.ts';
import { formatBytes } from '../../contract/wording.ts';
import { addImage, type ImageServer } from '../../engine/backup/servers/add-image.ts';
import { mariaDbAdvice, mongoDbAdvice, postgresAdvice } from '../../engine/backup/servers/install-advice.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { parseSource } from '../package-source.ts';
import type { Session } from '../session.ts';
import { type ServerName, SERVERS } from '../../engine/backup/servers/pinned-builds.ts';

interface AddOptions {
  from?: string;
  save?: string;
  container?: string;
  image?: string;
}

export function kitAddCommand(): CliCommand {
  return new CliCommand('add')
    .description('add a PostgreSQL or MySQL server with its client programs, for restores without a network')
    .argument(
      '<server>',
      'such as postgres@16 or mysql@8.4; with --container, postgres@16, mariadb@11.8 or mongodb@8.0',
    )
    .option(
      '--from <address-or-folder>',
      'the channel conda-forge, a mirror, or a folder with the packages; default: BLACKSTART_PACKAGES; if that is not set, download with micromamba, mamba or conda',
    )
    .option('--save <folder>', 'also save the packages there, for --from on a laptop without a network')
    .option('--container <engine>', 'docker or podman: restore dumps in an image of the server (Linux)')
    .option('--image <name>', 'with --container: the image that your server runs; default: the official one')
    .example('blackstart kit add postgres@16')
    .example('blackstart kit add postgres@16 --container podman --image postgis/postgis:16-3.5')
    .handle(async (session, server: string, options: AddOptions) => {
      if ((options.container ?? options.image) !== undefined || /^(?:maria|mongo)/iu.test(server))
        return addAsImage(session, server, options);
      const { terminal, dataDir, io } = session;
      const { addServer, requirePinnedBuild } = await import('../../engine/backup/servers/add-server.ts');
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
      terminal.line(`${title} ${build.version} is added. Proofs, checks and runbooks find it, also without a network.`);
      terminal.line(`Its programs are in ${folder}/bin.`);
      if (save !== undefined) terminal.line(`The packages are saved in ${save}.`);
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
    throw new EngineError('usage', 'An image needs a container engine.', {
      hint: 'Add --container docker or --container podman.',
    });
  if (engine === undefined)
    throw new EngineError('usage', 'Blackstart brings only PostgreSQL and MySQL by itself.', { hint: advice() });
  if (process.platform !== 'linux')
    throw new EngineError('usage', 'Blackstart restores in containers only on Linux.', { hint: advice() });
  const version = /^(?:postgres(?:ql)?|pg|mariadb|mongo(?:db)?)@(\d[\d.]*)$/iu.exec(server)?.[1];
  if (version === undefined)
    throw new EngineError('usage', `"${server}" cannot be added as a container.`, {
      hint: 'Write postgres@16, mariadb@11.8 (also for dumps of MySQL) or mongodb@8.0, with your version. Name another image with --image.',
    });
  terminal.progress(`Getting the image with ${engine}`);
  const added = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    addImage(name, { dataDir, version, engine, image, env: io.env, signal }),
  );
  terminal.document({ server: { name, version, ...added } });
  terminal.line(`The image ${added.image} is added. Proofs and checks restore dumps in it from now on.`);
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
  throw new EngineError('usage', `"${server}" is not a server that can be added.`, {
    hint: 'Write the server and its version, such as postgres@16 or mysql@8.4. `kit status` shows which one your backups need.',
  });
}
