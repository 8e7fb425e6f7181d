/** The systems of a cluster are rehearsed together, so they share one sandbox cluster. */
import { type AddSettings, registryProblem } from '../../../contract/add-system.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withMap } from '../../runbooks/authoring/extend-text.ts';
import { sandboxOf, withSandbox } from '../system-plan/sandbox-target.ts';
import { editSystemFile, openEditor } from '../editing/edit-system.ts';
import { targetOfContext } from './cluster-targets.ts';
import type { Row } from './server-rows.ts';

export type SharedSandbox = Partial<Pick<AddSettings, 'sandbox' | 'sandbox_registry'>>;
type SandboxEdit = Pick<SystemFile, 'system' | 'rehearsal'>;

/**
 * Returns the changes that give the sandbox to the systems that were added earlier.
 * @throws EngineError `usage` or `not-found`
 */
export function planSandboxEdits(folder: DataFolder, rows: readonly Row[], shared: SharedSandbox): SandboxEdit[] {
  const { sandbox = '' } = shared;
  return rows.flatMap(({ added, subject: { host, kubeconfig, source } }) => {
    if (sandbox === '' || added === undefined || typeof host !== 'object' || !('kubernetes' in host)) return [];
    const { definition } = added.file;
    const { sandbox_registry: registry = '' } = shared;
    if (sandboxOf(definition)?.kubernetes === sandbox && registry === '') return [];
    const ofRegistry = registry === '' ? null : registryProblem(registry);
    const hint =
      sandbox === host.kubernetes ? `The context ${sandbox} is production. Select another cluster.` : ofRegistry;
    if (hint !== null) throw new EngineError('usage', 'The sandbox is invalid, so nothing was changed.', { hint });
    const target = targetOfContext(folder.options.env, sandbox, [kubeconfig, host.kubeconfig ?? '', '']);
    return { system: definition.system, rehearsal: withSandbox(definition, source.settings.on, target, registry) };
  });
}

export async function saveSandboxEdits(folder: DataFolder, edits: readonly SandboxEdit[], by: string): Promise<void> {
  for (const { system, rehearsal = {} } of edits) {
    await folder.exclusively(() => {
      const editor = openEditor(folder, system, {});
      editSystemFile(editor, (text) => withMap(text, 'rehearsal', () => rehearsal));
      return editor.save(by);
    });
  }
}
