/** Shows how everything on the servers is accounted for, and ignores what needs no protection. */
import { EngineError } from '../../contract/errors.ts';
import { NOT_PROTECTED } from '../../contract/not-protected.ts';
import { capitalize, formatUtcDateTime } from '../../contract/wording.ts';
import {
  type AccountedItem,
  readServers,
  readServerStatus,
  requireItem,
} from '../../engine/features/servers/server-status.ts';
import { ownRunbooksIn } from '../../engine/runbooks/format/examples.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { formatColumns } from '../format-columns.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Terminal } from '../terminal.ts';
import { isCluster } from '../../contract/cluster-address.ts';
import { recordDecision } from '../../engine/findings/acceptances.ts';

interface IgnoreOptions {
  reason?: string;
  undo?: boolean;
  server?: string;
  by?: string;
}

const STATES: readonly AccountedItem['state'][] = ['not-protected', 'ignored', 'system', 'os'];

function selectServers<Server extends { server: string }>(all: Server[], name: string | undefined): Server[] {
  if (all.length === 0)
    throw new EngineError('not-found', 'No server has been scanned.', {
      hint: 'Run: blackstart system add --all --from ssh://USER@HOST',
    });
  // The name of a cluster can end with the path of its kubeconfig.
  const selected = all.filter(({ server }) => name === undefined || server === name || server.startsWith(`${name} (`));
  if (selected.length > 0) return selected;
  throw new EngineError('not-found', `No scanned server is named ${name ?? ''}.`, {
    hint: `Use one of: ${all.map(({ server }) => server).join(', ')}.`,
  });
}

function describeItem(terminal: Terminal, server: string, { state, system, ignored, detail }: AccountedItem): string {
  switch (state) {
    case 'system':
      return `System ${system ?? ''}`;
    case 'os':
      return `${isCluster(server) ? 'Part of Kubernetes' : 'Operating system'}. ${detail}`;
    case 'ignored':
      return `Ignored (${ignored ?? ''})`;
    case 'not-protected':
      return terminal.paint('amber', `${NOT_PROTECTED}. ${detail}`);
  }
}

export function inventoryCommand(): CliCommand {
  return new CliCommand('inventory')
    .description('list what runs on each server and cluster, and the system that has each item')
    .argument('[server]', 'host name or kubernetes://CONTEXT (default: all)')
    .note('It shows the last scan. "system add", "system refresh" and the nightly run scan again.')
    .example('blackstart system inventory')
    .handle(({ terminal, reader }, name: string | undefined) => {
      const folder = reader();
      const servers = selectServers(readServers(folder, ownRunbooksIn(folder.library.list())), name);
      terminal.document({ servers });
      for (const { server, scanned_at: at, items, problems } of servers) {
        const sorted = STATES.flatMap((state) => items.filter((item) => item.state === state));
        terminal.line(
          terminal.paint('bold', `${server}, ${at === null ? 'not scanned' : `scanned ${formatUtcDateTime(at)}`}`),
          ...problems.map((problem) => terminal.paint('amber', problem)),
          ...formatColumns(sorted.map((item) => ['', item.id, describeItem(terminal, server, item)])),
        );
      }
    });
}

export function ignoreCommand(): CliCommand {
  return new CliCommand('ignore')
    .description('record that something on a server or cluster needs no protection')
    .argument('<item>', 'its id, as "status" lists it')
    .option('--reason <text>', 'why it does not have to be recovered')
    .option('--undo', 'list it as not protected again')
    .option('--server <host>', 'its server, if several have the item')
    .option(...BY_OPTION)
    .example('blackstart system ignore port:9000 --reason "Ansible installs the agent"')
    .handle((session, name: string, options: IgnoreOptions) => {
      const { reason = null } = options;
      if ((reason === null) !== (options.undo === true))
        throw new EngineError('usage', 'Exactly one of --reason and --undo is required.', {
          hint: 'Say why the item does not have to be recovered, for example: --reason "A test installation"',
        });
      session.shareFolder();
      const folder = session.writer();
      const servers = selectServers(readServerStatus(folder, ownRunbooksIn(folder.library.list())), options.server);
      const items = servers.flatMap((one) => [...one.not_protected, ...one.ignored]);
      const { server, id: item, title } = requireItem(items, name);
      recordDecision(folder.journal, { server, id: item }, { reason, by: actorName(options.by) });
      session.terminal.document({ server, item, reason });
      session.terminal.line(`${capitalize(title)} on ${server} is ${reason === null ? 'not protected' : 'ignored'}.`);
    });
}
