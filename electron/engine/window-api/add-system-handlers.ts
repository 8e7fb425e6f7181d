/** IPC handlers for adding a system. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { AddView } from '../../contract/add-system-methods.ts';
import type { ScanRequest } from '../../contract/add-system.ts';
import type { AddPlan } from '../../contract/added-runbooks.ts';
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import { accountName } from '../base/platform/account-name.ts';
import { acceptHostKey } from '../audit-log/journal/host-keys.ts';
import { planSigning, signFiles } from '../features/system-plan/save-plan.ts';
import { HostKeyError } from '../snapshots/sources/host-access.ts';
import { listContexts } from '../platforms/kubernetes/read/contexts.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { BackupSearch } from '../features/add-system/found-backups.ts';
import type { SystemAddition } from '../features/add-system/system-addition.ts';
import { resolveSource, resolveTypedPath } from './backup-opener.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

const PROGRESS_INTERVAL_MS = 250;

const emptyView = (): AddView => ({
  request: null,
  by: accountName(),
  work: null,
  error: null,
  host_key: null,
  candidates: [],
  proposal: null,
  settings: null,
  added: null,
  is_signed: false,
});

export class AddSystemHandlers {
  readonly #folder: DataFolder;
  readonly #publisher: EventPublisher;
  #view = emptyView();
  #addition: SystemAddition | undefined;
  #toSign: AddPlan[] = [];
  #stop = new AbortController();
  #ended: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;

  constructor(folder: DataFolder, publisher: EventPublisher) {
    this.#folder = folder;
    this.#publisher = publisher;
  }

  readonly handlers = {
    'cluster.contexts': ({ kubeconfig }) => {
      const all = listContexts(this.#folder.options.env, kubeconfig.trim() && resolveTypedPath(kubeconfig));
      return { contexts: all.map(({ name, namespace }) => ({ name, namespace })) };
    },
    'add.view': () => ({ ...this.#view, settings: this.#view.proposal && (this.#addition?.settings ?? null) }),
    'add.scan': ({ request, by, trust }) => {
      const { host_key: key } = this.#view;
      if (key !== null && key.fingerprint === trust)
        acceptHostKey(this.#folder.journal, key, { by, unattended: false });
      return this.#start({ by, host_key: null, candidates: [] }, (search) => this.#scan(request, search));
    },
    'add.edit': ({ settings }) => {
      if (this.#view.work === null) this.#current().settings = settings;
      return {};
    },
    'add.backups': ({ source, item, passphrase }) => {
      const addition = this.#current();
      const resolved = source && resolveSource(source);
      return this.#start({}, async (search) => {
        if (resolved !== null && item !== undefined) await addition.cover(item, resolved, { ...search, passphrase });
        else await addition.addBackups(resolved === null ? [] : [resolved], { ...search, passphrase });
      });
    },
    'add.confirm': ({ settings, token }) => {
      const addition = this.#current();
      if (token !== undefined) addition.useToken(token);
      return this.#start({}, async (search) => {
        addition.settings = { ...settings, into: settings.into && resolveTypedPath(settings.into) };
        const added = await addition.add(search);
        this.#toSign = planSigning(this.#folder, added.sign_paths);
        this.#view = { ...this.#view, added };
        this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' });
        const rehearsed = search.signal.aborted ? added : await addition.rehearse(added, search);
        this.#view = { ...this.#view, added: rehearsed };
        addition.forget();
      });
    },
    'add.sign': async () => {
      await signFiles(this.#folder, this.#toSign, this.#view.by);
      this.#update({ is_signed: this.#toSign.length > 0 });
      this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' });
      return {};
    },
    'add.cancel': () => {
      this.#stop.abort();
      return {};
    },
    'add.close': async () => {
      await this.close();
      return {};
    },
  } satisfies Partial<Handlers>;

  /** Resolves after the temporary data has been removed. */
  async close(): Promise<void> {
    this.#stop.abort();
    await this.#ended;
    this.#addition?.forget();
    this.#addition = undefined;
    this.#toSign = [];
    this.#update(emptyView());
  }

  /** Wipes what was read and entered, unless a task still needs it. */
  forget(): void {
    if (this.#view.work === null) void this.close();
  }

  async #scan(typed: ScanRequest, search: BackupSearch): Promise<void> {
    const isSame = this.#view.added === null && JSON.stringify(typed) === JSON.stringify(this.#view.request);
    if (!isSame) this.#addition?.forget();
    if (!isSame) this.#addition = undefined;
    this.#update({ request: typed, added: null, is_signed: false, proposal: isSame ? this.#view.proposal : null });
    // Imported lazily, because the readers of production would slow down startup.
    const { scanProduction } = await import('../features/add-system/scan-production.ts');
    const { SystemAddition } = await import('../features/add-system/system-addition.ts');
    const { from, into, identity, kubeconfig } = typed;
    const request = {
      ...typed,
      from: from === '' || from.includes('://') ? from : resolveTypedPath(from),
      into: into === '' ? join(homedir(), 'runbooks') : resolveTypedPath(into),
      identity: identity && resolveTypedPath(identity),
      kubeconfig: kubeconfig && resolveTypedPath(kubeconfig),
    };
    const found = await scanProduction(this.#folder, request, search);
    if (Array.isArray(found)) return this.#update({ candidates: found });
    const addition = new SystemAddition(this.#folder, found, this.#addition);
    if (typed.item !== undefined) addition.reopen([typed.item]);
    await addition.start(search);
    this.#addition = addition;
  }

  #current(): SystemAddition {
    if (this.#addition !== undefined && this.#view.added === null) return this.#addition;
    throw new EngineError('refused', 'No system is being added.', {
      hint: 'Scan a server, a cluster or a Compose file first.',
    });
  }

  #start(change: Partial<AddView>, task: (search: BackupSearch) => Promise<void>): Record<string, never> {
    if (this.#view.work !== null)
      throw new EngineError('refused', 'A system is still being added.', {
        hint: 'Wait for it to finish, or cancel it.',
      });
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    this.#update({ ...change, error: null, work: { doing: 'Starting', done_bytes: null, total_bytes: null } });
    const onProgress: BackupSearch['onProgress'] = ({ doing, done_bytes, total_bytes }) => {
      if (this.#view.work !== null) this.#update({ work: { doing, done_bytes, total_bytes } });
    };
    this.#ended = task({ by: this.#view.by, signal, onProgress })
      .catch((thrown: unknown) => {
        if (thrown instanceof HostKeyError) this.#update({ host_key: thrown.key });
        else if (!signal.aborted) this.#update({ error: toEnvelope(thrown) });
      })
      .finally(() => {
        this.#update({
          work: null,
          ...(this.#view.added === null && { proposal: this.#addition?.proposal() ?? null }),
        });
        this.#publisher.emitWithHomeChange({ event: 'add.changed' });
      });
    return {};
  }

  #update(change: Partial<AddView>): void {
    this.#view = { ...this.#view, ...change };
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#publisher.emit({ event: 'add.changed' });
    }, PROGRESS_INTERVAL_MS).unref();
  }
}
