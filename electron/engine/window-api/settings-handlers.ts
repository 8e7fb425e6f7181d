/** IPC handlers for the settings of a system. The features are imported lazily, because they would slow down startup. */
import type { LongTasks } from './long-tasks.ts';
import type { RestoreTestProgress } from '../../contract/restore-test.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { EngineError } from '../../contract/errors.ts';
import type { LocationEdit, SystemEdit } from '../../contract/system-settings.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { HostKeyError } from '../snapshots/sources/host-access.ts';
import { resolveSource } from './backup-opener.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

function resolveLocation(folder: DataFolder, edit: LocationEdit): LocationEdit {
  if (/^(?:\{\{|$)/u.test(edit.location.at)) return edit;
  const { at, ca, credentials } = resolveSource(edit.location, folder.credentials);
  return { ...edit, location: { ...edit.location, at, ca, credentials } };
}

function resolvePaths(folder: DataFolder, { locations, assign, ...edit }: SystemEdit): SystemEdit {
  return {
    ...edit,
    locations: locations?.map((one) => resolveLocation(folder, one)),
    assign: assign && { ...assign, source: assign.source && resolveSource(assign.source, folder.credentials) },
  };
}

export function settingsHandlers(folder: DataFolder, publisher: EventPublisher, tasks: LongTasks) {
  const changed = (): void => publisher.emitWithHomeChange({ event: 'runbooks.changed' });
  return {
    'system.settings': async ({ system }) => {
      const { readStoredSystem } = await import('../features/system-settings/stored-system.ts');
      const { viewSettings } = await import('../features/system-settings/view-settings.ts');
      const stored = readStoredSystem(folder, system);
      return { settings: stored && viewSettings(stored) };
    },
    'system.edit': async ({ system, edit, by }) => {
      const { changeSystem } = await import('../features/system-settings/change-system.ts');
      const { BackupChoiceError } = await import('../features/system-settings/assign-backup.ts');
      const title = `Changing ${systemName(system)}`;
      return tasks.run({ kind: 'edit', subject: system, title, stages: [] }, async (task) => {
        const { signal } = task;
        const onProgress = (progress: RestoreTestProgress): void => task.report(progress);
        try {
          return await changeSystem(folder, system, resolvePaths(folder, edit), { by, signal, onProgress });
        } catch (thrown) {
          if (thrown instanceof BackupChoiceError) return { signed: false, warnings: [], choices: thrown.choices };
          throw signal.aborted
            ? new EngineError('refused', 'The change was cancelled.', { hint: 'Nothing was saved.' })
            : thrown;
        } finally {
          changed();
        }
      });
    },
    'system.edit-checks': async ({ edit, by }) => {
      const { editChecks } = await import('../features/system-settings/edit-checks.ts');
      const [system = ''] = edit.systems;
      const title = `Changing the health checks of ${joinWithAnd(edit.systems.map(systemName))}`;
      return tasks.run({ kind: 'edit', subject: system, title, stages: [] }, ({ signal }) =>
        editChecks(folder, edit, { by, signal }).finally(changed),
      );
    },
    'system.edit-script': async ({ edit, by }) => {
      const { editScripts } = await import('../features/system-settings/edit-scripts.ts');
      const [system = ''] = edit.systems;
      const title = `Changing a script of ${joinWithAnd(edit.systems.map(systemName))}`;
      return tasks.run({ kind: 'edit', subject: system, title, stages: [] }, ({ signal }) =>
        editScripts(folder, edit, { by, signal }).finally(changed),
      );
    },
    'system.choose-sandbox': async (choice) => {
      const { chooseSandbox } = await import('../features/editing/choose-sandbox.ts');
      const { chooseStandby } = await import('../features/editing/choose-standby.ts');
      try {
        const { signed } = await (choice.is_standby === true ? chooseStandby : chooseSandbox)(folder, choice);
        changed();
        return { signed };
      } catch (thrown) {
        if (thrown instanceof HostKeyError) return { signed: false, host_key: thrown.key };
        throw thrown;
      }
    },
    'system.removal': async ({ system }) => {
      const { planRemoval } = await import('../features/system-settings/remove-system.ts');
      return planRemoval(folder, system);
    },
    'system.remove': async ({ system, by }) => {
      const { removeSystem } = await import('../features/system-settings/remove-system.ts');
      await removeSystem(folder, system, by).finally(changed);
      return {};
    },
  } satisfies Partial<Handlers>;
}
