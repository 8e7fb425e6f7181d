/** The command through which every action of a merge calls the program in `../merge/`. */
import { shellText } from '../../../../contract/quoting.ts';
import type { StepAction, StepBlock } from '../../../../contract/step.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';

export const CALL_MERGE = scriptFile(new URL('./call-merge.sh', import.meta.url));

const MERGE_TASK = /^server-(?:conflicts|accounts|folders|(?:copy-)?(?:software|settings))$/u;
const STORED_SCRIPT = /^set -e\numask 022\n.*/su;
/** In the line for an SSH host, the script is followed by its name and the system's. */
const QUOTED_STORED_SCRIPT = /'set -e\numask 022\n.*'(?= sh [\w-]+$)/su;

function withCall(action: StepAction): StepAction {
  if (action.run === undefined || !MERGE_TASK.test(action.task?.name ?? '')) return action;
  const replaceScript = (word: string): string =>
    word.replace(STORED_SCRIPT, () => CALL_MERGE).replace(QUOTED_STORED_SCRIPT, () => shellText(CALL_MERGE));
  return { ...action, run: action.run.map(replaceScript) };
}

/** A run that version 0.3.0 started may have stored a script for each action. It resumes with the program instead. */
export function withMergeProgram(block: StepBlock): StepBlock {
  if (block.kind !== 'run' || block.actions === undefined) return block;
  return { ...block, actions: block.actions.map(withCall) };
}
