/** The options of `system set` for the scripts that provision and switch DNS. */
import type { ScriptEdit } from '../contract/check-edits.ts';
import { describeSaved } from '../contract/system-settings.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { invalid } from '../engine/features/editing/edit-system.ts';
import { editScripts } from '../engine/features/system-settings/edit-scripts.ts';
import type { CliCommand } from './cli-command.ts';
import { type CheckListOptions, readScriptOptions } from './edit-checks.ts';
import { actorName } from './keys-input.ts';
import type { Session } from './session.ts';

export interface ScriptOptions extends CheckListOptions {
  provisionScript?: string;
  dnsScript?: string;
  rehearsalScript?: string;
}

const SETTING = ['--provision-script', '--dns-script'];
const DETAILS = ['--rehearsal-script', '--script-file', '--script-env'];

export function withScriptOptions(command: CliCommand): CliCommand {
  return command
    .option('--provision-script <file>', 'script that creates the new machines, for recover --provision')
    .option('--dns-script <file>', 'script that switches DNS when the cutover is confirmed')
    .option('--rehearsal-script <file>', 'what a rehearsal runs instead of the provisioning or DNS script');
}

export const editsScripts = (flags: readonly string[]): boolean =>
  flags.some((flag) => SETTING.includes(flag) || flag === '--rehearsal-script');

function readEdit(session: Session, systems: string[], options: ScriptOptions, flags: readonly string[]): ScriptEdit {
  const { provisionScript, dnsScript, rehearsalScript } = options;
  const file = provisionScript ?? dnsScript;
  if (file === undefined)
    throw invalid('The option --rehearsal-script does not apply here.', `Use it with ${SETTING.join(' or ')}.`);
  const purpose = provisionScript === undefined ? 'dns' : 'provision';
  const own = `--${purpose}-script`;
  const known = [own, '--all', '--by', ...(file === 'none' ? [] : DETAILS)];
  const other = flags.find((flag) => !known.includes(flag));
  if (other !== undefined)
    throw invalid(`${own} ${file} cannot be combined with ${other}.`, 'Run one command for each.');
  if (file === 'none') return { systems, purpose, script: null };
  const rehearsal = rehearsalScript === undefined ? undefined : session.path(rehearsalScript);
  return { systems, purpose, script: { ...readScriptOptions(session, file, options), rehearsal } };
}

export async function setScript(
  session: Session,
  folder: DataFolder,
  request: { systems: string[]; options: ScriptOptions; flags: readonly string[]; signal: AbortSignal },
): Promise<void> {
  const { systems, options, flags, signal } = request;
  const edit = readEdit(session, systems, options, flags);
  const saved = await editScripts(folder, edit, { by: actorName(options.by), signal });
  session.terminal.document({ systems, ...saved });
  session.terminal.line(describeSaved(saved.signed), ...saved.warnings);
}
