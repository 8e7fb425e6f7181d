import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { shortCommit } from '../../contract/gitops.ts';
import { exportGitBundles } from '../../engine/features/refresh/export-git-bundles.ts';
import { SnapshotCatalog } from '../../engine/snapshots/store/catalog.ts';
import { CliCommand } from '../cli-command.ts';
import { requireOwnSystem } from '../system-argument.ts';

export function exportGitCommand(): CliCommand {
  return new CliCommand('export-git')
    .description('decrypt the Git bundles of the commits that Argo CD or Flux had deployed')
    .argument('<system>', 'system name')
    .requiredOption('--to <folder>', 'folder for the bundles')
    .option('--snapshot <id>', 'snapshot ID (default: the latest)')
    .example('blackstart system export-git argocd --to bundles')
    .handle(async (session, name: string, options: { to: string; snapshot?: string }) => {
      const { terminal } = session;
      session.shareFolder();
      const folder = session.writer();
      const { system } = requireOwnSystem(folder.library, name).definition;
      const catalog = new SnapshotCatalog(folder.dataDir);
      const snapshot = options.snapshot === undefined ? catalog.latest(system) : catalog.get(system, options.snapshot);
      if (snapshot === null)
        throw new EngineError('not-found', `System ${system} has no snapshots.`, {
          hint: `To take one, run: blackstart system refresh ${system}`,
        });
      const bundles = await exportGitBundles(folder, snapshot, session.path(options.to));
      terminal.document({ system, snapshot: snapshot.id, bundles });
      for (const { repository, commits, path, problem } of bundles)
        terminal.line(problem ?? `${path}: ${commits.map(shortCommit).join(', ')} of ${repository}`);
      if (bundles.every(({ problem }) => problem === null)) return EXIT.good;
      terminal.line(
        `An earlier snapshot may have it. To list them, run: ${session.command(['system', 'snapshots', system])}`,
      );
      return EXIT.bad;
    });
}
