/** The target that replaces a system's host in a rehearsal. `sandbox` creates it. */
import { SANDBOX_ADDRESS } from '../../../../contract/application.ts';
import { MACHINE_ANSWERS, type TargetBehaviour } from '../../../base/shell/target-behaviour.ts';
import { secretFilesIn } from '../../../base/shell/template.ts';
import { toArgv } from '../../../base/shell/placed-command.ts';
import type { ResolvedTarget } from './target-behaviour.ts';

export const THROWAWAY_LOGIN = `root@${SANDBOX_ADDRESS}`;

/** @param server The sandbox server that it runs on, or null for this laptop. */
export function throwawayHost(folder: string, server: ResolvedTarget | null): TargetBehaviour {
  return {
    title: `a sandbox without network access on ${server?.behaviour.title ?? 'this laptop'}`,
    fields: { host: THROWAWAY_LOGIN },
    takes: () => true,
    test: MACHINE_ANSWERS,
    enter(command) {
      const words = toArgv(command);
      const files = [...new Set(words.flatMap(secretFilesIn))].flatMap((name) => ['--file', `{{secret_file:${name}}}`]);
      const argv = ['sh', `${folder}/enter`, ...files, '--', ...words];
      const entering = { argv, env: {}, readsInput: command.readsInput };
      return server?.behaviour.enter(entering) ?? entering;
    },
  };
}
