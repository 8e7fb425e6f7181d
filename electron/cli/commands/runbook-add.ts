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
    .description('add your own runbook to this laptop, or update it')
    .argument('<path>', 'a runbook file, or a folder of runbooks')
    .option('--copy', 'keep a copy in the data folder; the default for a new runbook')
    .option('--link', 'use the files where they are')
    .option('--sign', 'you have read it and trust its commands: sign it with the key of this laptop')
    .option(...BY_OPTION)
    .example('blackstart runbook add wiki/wiki.runbook.md --sign --by "Kim Lee"')
    .handle(async (session, named: string, { link, copy, sign = false, by = accountName() }: AddOptions) => {
      if (link === true && copy === true)
        throw new EngineError('usage', 'A runbook is either copied or linked.', {
          hint: 'Leave out --copy or --link.',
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
        terminal.line('Backups were copied as they are now. To use each new backup, add the runbook with --link.');
      terminal.line(
        added.signature.state === 'signed'
          ? `Signed by ${added.signature.signers.join(', ')}.`
          : `It has no trusted signature, so a live run asks for a reason. To sign it, add it again with --sign.`,
      );
    });
}

export function runbookRemoveCommand(): CliCommand {
  return new CliCommand('remove')
    .description('remove a runbook that was added; the original files and the record stay')
    .argument('<id>', 'its id, or the file or folder that was added')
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
        throw new EngineError('not-found', `"${wanted}" is not a runbook, file or folder that you added.`, {
          hint: 'Only added runbooks can be removed. To hide the examples, run: blackstart examples hide',
        });
      const removed = added.remove(addition.from, by);
      session.terminal.document({ removed });
      session.terminal.line(`Removed ${namesOf(removed)}.`);
    });
}
