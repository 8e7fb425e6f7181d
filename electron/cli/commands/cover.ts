import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CoverFile, Loss, type Coverage, type CoverItem } from '../../contract/cover.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { pluralize } from '../../contract/wording.ts';
import { collectEvidence, type EvidenceHost } from '../../engine/features/coverage/collect-evidence.ts';
import { judgeCover } from '../../engine/features/coverage/judge-cover.ts';
import { readDeployment, type DeploymentOptions } from '../../engine/features/coverage/read-deployment.ts';
import { SnapshotCatalog } from '../../engine/snapshots/store/catalog.ts';
import { parseYamlOrThrow } from '../../engine/base/files/read-yaml.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { openBackup } from '../prove/open-backup.ts';
import type { Session } from '../session.ts';
import type { Colour, Terminal } from '../terminal.ts';

const COVER_FILE = 'blackstart-cover.yaml';
const GROUPS: readonly { state: CoverItem['state']; title: string; sign: string; colour: Colour }[] = [
  { state: 'covered', title: 'Covered', sign: '✓', colour: 'green' },
  { state: 'declared', title: 'Declared manually', sign: '○', colour: 'blue' },
  { state: 'ignored', title: 'Ignored', sign: '–', colour: 'dim' },
  { state: 'unproven', title: 'Not verified', sign: '?', colour: 'amber' },
  { state: 'missing', title: 'No known backup', sign: '×', colour: 'red' },
];
const LOSSES: Readonly<Record<Loss, string>> = {
  data: 'Not covered: data would be lost permanently',
  key: 'Not covered: data may be unreadable without these keys',
  setting: 'Not covered: must be recreated manually',
  time: 'Not covered: can be downloaded or rebuilt, but delays recovery',
};

interface Options extends DeploymentOptions {
  coverFile?: string;
  restore?: boolean;
}

export function coverCommand(): CliCommand {
  return new CliCommand('cover')
    .description('check which parts of a deployment are covered by a backup or the kit')
    .argument('<path...>', 'Compose files, manifests, Helm charts and values files, crontabs, system files, or folders')
    .option(
      '--cover-file <file>',
      `YAML file that maps items to backups (default: ${COVER_FILE} next to the first input file)`,
    )
    .option('--deployed-at <dir>', 'deployment folder on the server, used to resolve relative paths')
    .option('--namespace <name>', 'default namespace for Kubernetes objects')
    .option('--restore', 'restore restic, encrypted and remote file backups again to inspect their contents')
    .example('blackstart cover docker-compose.yml /etc/crontab')
    .handle(async (session, paths: string[], options: Options) => {
      const { terminal, path, readText } = session;
      const catalog = new SnapshotCatalog(session.folderOptions.dataDir);
      const laptop = { env: session.io.env, latestSnapshot: (system: string) => catalog.latest(system) };
      const inventory = await readDeployment(paths.map(path), options, laptop);
      const file = options.coverFile ?? join(inventory.base, COVER_FILE);
      const said =
        options.coverFile !== undefined || existsSync(file) ? parseYamlOrThrow(CoverFile, readText(file), file) : {};
      const evidence = await interruptible(STOP_SIGNALS, async (signal) => {
        const found = await collectEvidence(inventory, {
          folder: session.reader(),
          options: session.folderOptions,
          signal,
          progress: (text) => terminal.progress(text),
          restore: options.restore === true ? restorer(session, signal) : undefined,
        });
        if (signal.aborted) inventory.unread.add('The command was cancelled before all backups were read.');
        return found;
      });
      const coverage = judgeCover(inventory, evidence, said);
      terminal.document(coverage);
      printCoverage(terminal, coverage, file);
      return coverage.ok ? EXIT.good : EXIT.bad;
    });
}

function restorer(session: Session, signal: AbortSignal): EvidenceHost['restore'] {
  return async ({ backup }, whileRestored) => {
    const opened = await openBackup(session, { ...backup.source, at: backup.pattern }, signal);
    try {
      return await session.writer().proofs.prove({ ...opened, by: 'the command cover', whileRestored, signal });
    } finally {
      opened.passphrase?.fill(0);
    }
  };
}

function printCoverage(terminal: Terminal, { items, unread, notes }: Coverage, file: string): void {
  const isOpen = ({ state }: CoverItem): boolean => state === 'missing' || state === 'unproven';
  const sections = [
    ...GROUPS.map(({ state, title }) => ({
      title,
      group: items.filter((item) => item.state === state && !isOpen(item)),
    })),
    ...Loss.options.map((loss) => ({
      title: LOSSES[loss],
      group: items.filter((item) => item.loss === loss && isOpen(item)),
    })),
  ];
  for (const { title, group } of sections.filter((section) => section.group.length > 0)) {
    terminal.line(terminal.paint('bold', title));
    for (const { id, state, used_by, reason } of group) {
      const { sign = '', colour = 'dim' } = GROUPS.find((one) => one.state === state) ?? {};
      terminal.line(
        `  ${terminal.paint(colour, `${sign} ${id}`)}${used_by.length === 0 ? '' : `  (${used_by.join(', ')})`}`,
      );
      if (reason !== '') terminal.line(`      ${reason}`);
    }
    terminal.line();
  }
  const counts = GROUPS.flatMap(({ state, title, sign }) => {
    const { length } = items.filter((item) => item.state === state);
    return length === 0 ? [] : `${sign} ${title}: ${length}.`;
  });
  for (const text of unread) terminal.line(terminal.paint('amber', `Not read: ${text}`));
  for (const text of notes) terminal.line(`Note: ${text}`);
  terminal.line(`${pluralize(items.length, 'item', 'items')}. ${counts.join(' ')}`);
  const open = items.find(isOpen);
  if (open === undefined) return;
  terminal.line('Only verified backups count as coverage. To test a backup, run: blackstart prove PATH');
  terminal.line(`To declare what covers an item, add a line to ${file}:`);
  terminal.line(
    `  ${JSON.stringify(open.id)}: { backup: NAME }   # or kit: PATH, check: RUNBOOK/CHECK, elsewhere: LOCATION, ignore: REASON`,
  );
}
