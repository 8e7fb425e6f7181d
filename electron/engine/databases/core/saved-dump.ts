/**
 * A plan that loads a dump twice saves it on the target's host during the first load, so that the second needs neither
 * the store nor the link. Without such a host, both loads read the data from this laptop.
 */
import type { StepAction } from '../../../contract/step.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { type LoadCommand, type LoadTarget, readingDump, script } from './load-target.ts';

const SAVED_DUMP = scriptFile(new URL('./saved-dump.sh', import.meta.url));

interface SavedDump {
  loadAndSave: (argv: string[]) => LoadCommand;
  /** These must run before live data is dropped. */
  checks: StepAction[];
  loadSaved: (argv: string[]) => LoadCommand;
  /** Wraps a client command so that it also removes the saved dump. */
  removeWith(argv: string[]): string[];
  removal: StepAction[];
  /** Adds the saved dump to the description of what a failure leaves behind. */
  leftWith(left: string): StepAction['on_failure'];
}

/** @param loadOnce Returns the command that reads the data from this laptop. */
export function savedDumpOf(target: LoadTarget, loadOnce: (argv: string[]) => LoadCommand): SavedDump {
  if (target.hasOwnHost !== true)
    return {
      loadAndSave: loadOnce,
      checks: [],
      loadSaved: loadOnce,
      removeWith: (argv) => target.client(argv),
      removal: [],
      leftWith: (left) => ({ left }),
    };
  const name = target.fact('new');
  const command = (operation: string, ...argv: string[]): string[] => script([SAVED_DUMP], operation, name, ...argv);
  const withClient = (operation: string, argv: string[]): string[] => command(operation, ...target.withLogin(argv));
  return {
    loadAndSave: (argv) => readingDump(target, withClient('save', argv)),
    checks: [{ title: 'Check that the dump is saved on the target', run: target.onMachine(command('check')) }],
    loadSaved: (argv) => ({ run: target.client(withClient('load', argv)) }),
    removeWith: (argv) => target.client(withClient('remove', argv)),
    removal: [{ title: 'Remove the saved dump', run: target.onMachine(command('remove')) }],
    leftWith: (left) => ({
      left: `${left} If you abandon the restore, delete blackstart-dump-${name} in the target's temporary folder (usually /var/tmp).`,
    }),
  };
}
