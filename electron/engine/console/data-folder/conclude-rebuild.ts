/** Records the consequences of a live rebuild outside its run: action items, and the host in the system file. */
import { parseDocument } from 'yaml';
import type { RebuildRecords } from '../../system/rebuild/task.ts';
import { withField } from '../../runbooks/authoring/extend-text.ts';
import type { ActionItems } from '../../record/action-items/action-items.ts';
import { type EditableFolder, RunbookFileEditor } from './edit-own-files.ts';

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
    async moveHost({ destination, port }) {
      const files = new RunbookFileEditor(folder, folder.library.find(runbook));
      const { file = '', definition } = files.runbook.system ?? {};
      const path = ['places', definition?.snapshot?.on ?? ''];
      files.edit(file, (text) => {
        const moved = withField(text, [...path, 'ssh'], destination);
        const hasPort = parseDocument(text).hasIn([...path, 'port']);
        return port === '' && !hasPort ? moved : withField(moved, [...path, 'port'], Number(port || 22));
      });
      return { file, isSigned: await files.save(by) };
    },
  };
}
