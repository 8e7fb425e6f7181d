import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import {
  describeImageServer,
  type ImageServerView,
  NODE_SETTING_TEXTS,
  nodeCommand,
  type NodeSetting,
  warnOfDependence,
} from '../../contract/image-server.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { prepareSandboxSetting } from '../../engine/features/rehearsal/sandbox-setting.ts';
import {
  startImageServer,
  stopImageServer,
  viewImageServer,
} from '../../engine/features/return-to-normal/image-server.ts';
import { requireLiveServer } from '../../engine/snapshots/image-server/live-server.ts';
import { liveFolder } from '../../engine/snapshots/image-server/live-state.ts';
import { describeSetting } from '../../engine/snapshots/image-server/node-setting.ts';
import { CliCommand } from '../cli-command.ts';
import { agrees, needsConsent, YES_OPTION } from '../consent.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';

interface Options {
  address?: string;
  sandbox?: string;
  revoke?: boolean;
  yes?: boolean;
  by?: string;
}

export function imagesCommand(): CliCommand {
  return new CliCommand('images')
    .description('manage the server from which a rebuilt cluster pulls its images (see recover --serve-images)')
    .addCommand(statusCommand(), { isDefault: true })
    .addCommand(settingCommand())
    .addCommand(startCommand())
    .addCommand(stopCommand());
}

/** A recovery that waits for its nodes holds the folder lock. */
function openShared(session: Session): DataFolder {
  session.shareFolder();
  return session.writer();
}

function statusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show the image server; the exit status is 1 if a cluster needs it and it is not running')
    .example('blackstart images status')
    .handle(async (session) => {
      const server = await viewImageServer({ dataDir: session.dataDir, journal: session.reader().journal });
      report(session, server);
      return server !== null && server.state !== 'serving' && server.needed_by.length > 0 ? EXIT.bad : EXIT.good;
    });
}

function settingCommand(): CliCommand {
  return new CliCommand('setting')
    .description('print the setting for containerd and k3s, and the command that installs it on a node')
    .option('--sandbox <address>', 'prepare the setting for rehearsals on kubernetes://CONTEXT instead')
    .option('--address <ip>', "with --sandbox, this laptop's IP[:PORT] (default: the one that faces the nodes)")
    .example('blackstart images setting --sandbox kubernetes://staging')
    .handle(async (session, options: Options) => {
      const setting = await findSetting(session, options);
      const { terminal } = session;
      const indent = (text: string): string[] => text.split('\n').map((line) => `  ${line}`);
      terminal.document({ setting });
      terminal.line(NODE_SETTING_TEXTS.install, ...indent(nodeCommand(setting.script)), '');
      terminal.line(NODE_SETTING_TEXTS.containerd(setting), ...indent(setting.containerd), '');
      terminal.line(NODE_SETTING_TEXTS.k3s, ...indent(setting.k3s));
      return EXIT.good;
    });
}

async function findSetting(session: Session, { sandbox, address = '' }: Options): Promise<NodeSetting> {
  if (sandbox !== undefined) return prepareSandboxSetting(openShared(session), { sandbox, address });
  if (address === '') return describeSetting(liveFolder(session.dataDir), requireLiveServer(session.dataDir));
  throw new EngineError('usage', '--address requires --sandbox.', {
    hint: 'To change the address of a recovery, run: blackstart images start --address IP',
  });
}

function startCommand(): CliCommand {
  return new CliCommand('start')
    .description('restart the image server with the same certificate and login, for example after a reboot')
    .option('--address <ip>', 'listen on another IP[:PORT]; the nodes then need the setting again')
    .option(...BY_OPTION)
    .example('blackstart images start')
    .handle(async (session, { address = '', by }: Options) => {
      const folder = openShared(session);
      await startImageServer(folder, { address, by: actorName(by) });
      report(session, await viewImageServer(folder));
      return EXIT.good;
    });
}

function stopCommand(): CliCommand {
  return new CliCommand('stop')
    .description('stop serving; the login is deleted unless a cluster still needs the images')
    .option('--revoke', 'revoke the login in any case; after a restart, the nodes need the setting again')
    .option(...YES_OPTION)
    .option(...BY_OPTION)
    .example('blackstart images stop')
    .handle(stop);
}

async function stop(session: Session, options: Options): Promise<ExitStatus> {
  const { terminal } = session;
  const folder = openShared(session);
  const before = await viewImageServer(folder);
  if (before?.state === 'serving' && before.needed_by.length > 0) {
    terminal.progress(warnOfDependence(before.needed_by));
    if (!(await agrees(session, options, 'Stop anyway?'))) throw needsConsent();
  }
  await stopImageServer(folder, { by: actorName(options.by), revoke: options.revoke === true });
  const after = await viewImageServer(folder);
  report(session, after);
  if (before !== null && after === null)
    terminal.line('Remove the setting from each node:', `  ${nodeCommand(before.setting.removal_script)}`);
  return EXIT.good;
}

function report({ terminal, command }: Session, server: ImageServerView | null): void {
  terminal.document({ server });
  if (server === null) return terminal.line('This laptop serves no images.');
  const isNeeded = server.needed_by.length > 0;
  terminal.line(
    describeImageServer(server),
    isNeeded ? warnOfDependence(server.needed_by) : 'No cluster needs it.',
    '',
  );
  if (!isNeeded) return terminal.line('Stop it, and delete its login:', `  ${command(['images', 'stop'])}`);
  if (server.state !== 'serving') terminal.line('Start it again:', `  ${command(['images', 'start'])}`);
  terminal.line(NODE_SETTING_TEXTS.install, `  ${nodeCommand(server.setting.script)}`);
  const move = command(['normal', 'move-images', '--registry', 'REGISTRY']);
  return terminal.line('After the recovery, move the images:', `  ${move}`);
}
