/**
 * Commands that add and remove the user's own runbooks. An added runbook is available to all commands and to the
 * window.
 */
import type { AddedRunbooks } from '../../contract/added-runbooks.ts';
import { EngineError } from '../../contract/errors.ts';
import { pluralize } from '../../contract/wording.ts';
import { CliCommand } from '../cli-command.ts';
import { BY_OPTION } from '../option-values.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { printFindings } from '../runbook-file.ts';

interface AddOptions {
  link?: boolean;
  copy?: boolean;
  sign?: boolean;
  by?: string;
}

function namesOf({ runbooks }: AddedRunbooks): string {
  return runbooks.map(({ id, path }) => id ?? path).join(', ');
}

export function runbookAddCommand(): CliCommand {
  return new CliCommand('add')
    .description('add or update your own runbooks on this laptop')
    .argument('<path>', 'runbook file or folder')
    .option('--copy', 'copy the files to the data folder (default for a new runbook)')
    .option('--link', 'link to the files instead of copying them')
    .option('--sign', 'sign with the device key, confirming that you have reviewed the runbook and trust its commands')
    .option(...BY_OPTION)
    .example('blackstart runbook add wiki/wiki.runbook.md --sign --by "Kim Lee"')
    .handle(async (session, named: string, { link, copy, sign = false, by = accountName() }: AddOptions) => {
      if (link === true && copy === true)
        throw new EngineError('usage', '--copy and --link cannot be used together.', {
          hint: 'Specify only one of them.',
        });
      const { terminal } = session;
      const folder = sign ? await session.signing() : session.writer();
      const { from, runbooks, files, digest, before } = folder.added.plan(session.path(named));
      for (const { file, findings } of runbooks) printFindings(terminal, file, findings);
      const isLink = link ?? (copy !== true && before?.linked === true);
      const added = await folder.added.add({ path: from, link: isLink, sign, by, digest });
      terminal.document({ added, files, lint: runbooks });
      terminal.line(
        `${before === null ? 'Added' : 'Updated'} ${namesOf(added)}: ${pluralize(files.length, 'file', 'files')} ${isLink ? 'linked' : 'copied'}.`,
      );
      if (!isLink && files.some(({ data }) => data))
        terminal.line(
          'Backup files were copied in their current state. To pick up new backups, add the runbook with --link.',
        );
      terminal.line(
        added.signature.state === 'signed'
          ? `Signed by ${added.signature.signers.join(', ')}.`
          : `The runbook has no trusted signature, so a live run will require a reason. To sign it, add it again with --sign.`,
      );
    });
}

export function runbookRemoveCommand(): CliCommand {
  return new CliCommand('remove')
    .description('remove an added runbook; the original files and the audit log are kept')
    .argument('<id>', 'runbook ID, or the file or folder that was added')
    .option(...BY_OPTION)
    .example('blackstart runbook remove wiki-restore')
    .handle((session, wanted: string, { by = accountName() }: { by?: string }) => {
      const { added } = session.writer();
      const all = added.list();
      const owner = all.find(({ runbooks }) => runbooks.some(({ id }) => id === wanted));
      if (owner !== undefined && owner.runbooks.length > 1)
        throw new EngineError('refused', `These runbooks were added together: ${namesOf(owner)}.`, {
          hint: `To remove them all, run: ${session.command(['runbook', 'remove', owner.from])}`,
        });
      const addition = owner ?? all.find(({ from }) => from === session.path(wanted));
      if (addition === undefined)
        throw new EngineError('not-found', `No added runbook, file or folder matches "${wanted}".`, {
          hint: 'Only added runbooks can be removed. To hide the examples, run: blackstart examples hide',
        });
      const removed = added.remove(addition.from, by);
      session.terminal.document({ removed });
      session.terminal.line(`Removed ${namesOf(removed)}.`);
    });
}
