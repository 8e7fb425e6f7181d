/** Records the consequences of a live rebuild outside its run: action items, and the host in the system file. */
import { parseDocument } from 'yaml';
import type { RebuildRecords } from '../../system/rebuild/task.ts';
import type { HostAddress } from '../../system/definition/rebuild/host-params.ts';
import { withField, withMap } from '../../runbooks/authoring/extend-text.ts';
import type { ActionItems } from '../../record/action-items/action-items.ts';
import { type EditableFolder, RunbookFileEditor } from './edit-own-files.ts';

/** The read-only key in `snapshot.identity` is only authorised on the old host, so a refresh would fail with it. */
export function withNewHost(text: string, on: string, { destination, port }: HostAddress): string {
  const [path, document] = [['places', on], parseDocument(text)];
  const named = withField(text, [...path, 'ssh'], destination);
  const hasPort = port !== '' || document.hasIn([...path, 'port']);
  const moved = hasPort ? withField(named, [...path, 'port'], Number(port || 22)) : named;
  if (!document.hasIn(['snapshot', 'identity'])) return moved;
  return withMap(moved, 'snapshot', ({ identity: _, ...others }) => others);
}

/** Both operations can be repeated. */
export function createRebuildRecords(
  folder: EditableFolder & { readonly actionItems: ActionItems },
  { run, runbook, by }: { run: string; runbook: string; by: string },
): RebuildRecords {
  return {
    raiseActionItems(titles) {
      const raised = folder.actionItems.plan().findings.filter((item) => item.run === run);
      for (const title of titles.filter((one) => !raised.some((item) => item.title === one)))
        folder.actionItems.raise({ title, severity: 'high', run, by, owner: by });
    },
    async moveHost(address) {
      const files = new RunbookFileEditor(folder, folder.library.find(runbook));
      const { file = '', definition } = files.runbook.system ?? {};
      files.edit(file, (text) => withNewHost(text, definition?.snapshot?.on ?? '', address));
      return { file, isSigned: await files.save(by) };
    },
  };
}
