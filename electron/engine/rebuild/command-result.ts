/** Reduces the outcome of a command on the target to what a task needs. */
import { toSentence } from '../../contract/wording.ts';
import { summarizeErrors } from '../base/tool/last-words.ts';
import type { ToolOutcome } from '../base/tool/tool.ts';
import type { CommandResult } from './task.ts';

/** @param mask It is applied before the output is shortened, so that no part of a secret remains. */
export function toCommandResult(outcome: ToolOutcome, mask = (text: string): string => text): CommandResult {
  const { ok, how, reason, stdout, stderr, ssh } = outcome;
  const said = ok ? '' : summarizeErrors(mask(stderr.text), { lines: 4, characters: 600 });
  const error = ok ? '' : `${toSentence(reason ?? 'The command failed')} ${said}`.trim();
  const hostKey = ssh?.kind === 'host-key' ? ssh.key : undefined;
  const refused = ssh?.kind === 'unreachable' ? ssh.refused : undefined;
  return { ok, isStarted: how !== 'not-started', hostKey, refused, stdout: stdout.text, stderr: stderr.text, error };
}
