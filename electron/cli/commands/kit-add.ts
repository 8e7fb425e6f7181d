import { EngineError } from '../../contract/errors.ts';
import { formatBytes } from '../../contract/wording.ts';
import { addImage } from '../../engine/proof/servers/added-images.ts';
import { mariaDbAdvice, mongoDbAdvice } from '../../engine/proof/servers/install-advice.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { parseSource } from '../package-source.ts';
import type { Session } from '../session.ts';
import { type ServerName, SERVERS } from '../../engine/proof/servers/pinned-builds.ts';

export function kitAddCommand(): CliCommand {
  return new CliCommand('add')
    .description('add a PostgreSQL or MySQL server with its client programs, for restores without a network')
    .argument('<server>', 'such as postgres@16 or mysql@8.4; with --container, mariadb@11.8 or mongodb@8.0')
    .option(
      '--from <address-or-folder>',
      'the channel conda-forge, a mirror, or a folder with the packages; default: BLACKSTART_PACKAGES; if that is not set, download with micromamba, mamba or conda',
    )
    .option('--save <folder>', 'also save the packages there, for --from on a laptop without a network')
    .option(
      '--container <engine>',
      'docker or podman: restore MariaDB or MongoDB in its official image (Linux; untried with a real engine)',
    )
    .example('blackstart kit add postgres@16')
    .handle(async (session, server: string, options: { from?: string; save?: string; container?: string }) => {
      if (options.container !== undefined || /^(?:maria|mongo)/iu.test(server))
        return addAsImage(session, server, options.container);
      const { terminal, dataDir, io } = session;
      const { addServer, requirePinnedBuild } = await import('../../engine/proof/servers/add-server.ts');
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
  engine: string | undefined,
): Promise<void> {
  const name = /^mongo/iu.test(server) ? 'mongodb' : 'mariadb';
  if (engine === undefined || process.platform !== 'linux')
    throw new EngineError('usage', 'Blackstart brings only PostgreSQL and MySQL by itself.', {
      hint: name === 'mongodb' ? mongoDbAdvice() : mariaDbAdvice(),
    });
  const version = /^(?:mariadb|mongo(?:db)?)@(\d[\d.]*)$/iu.exec(server)?.[1];
  if (version === undefined)
    throw new EngineError('usage', `"${server}" cannot be added as a container.`, {
      hint: 'Write mariadb@11.8 (also for dumps of MySQL) or mongodb@8.0, with your version.',
    });
  terminal.progress(`Getting the image with ${engine}`);
  const added = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    addImage(name, { dataDir, version, engine, env: io.env, signal }),
  );
  terminal.document({ server: { name, version, ...added } });
  terminal.line(`The image ${added.image} is added. Proofs and checks restore in it from now on.`);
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
