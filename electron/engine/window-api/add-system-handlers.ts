/** IPC handlers for adding systems, and for ignoring what else runs on their server. */
import type { LongTasks, TaskRequest } from './long-tasks.ts';
import { STAGES } from '../features/add-system/report-progress.ts';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { type AddedServer, NOTHING_ADDED } from '../../contract/add-server.ts';
import type { MethodParams } from '../../contract/methods.ts';
import type { AddView } from '../../contract/add-system-methods.ts';
import type { ScanRequest } from '../../contract/add-system.ts';
import type { AddPlan } from '../../contract/added-runbooks.ts';
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import { accountName } from '../base/platform/account-name.ts';
import { describeSandboxLacks } from '../features/add-system/sandbox-lacks.ts';
import { acceptHostKey } from '../audit-log/journal/host-keys.ts';
import { planSigning, signFiles } from '../features/system-plan/save-plan.ts';
import { HostKeyError } from '../snapshots/sources/host-access.ts';
import { listContexts } from '../platforms/kubernetes/read/contexts.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { BackupSearch } from '../features/add-system/found-backups.ts';
import type { ServerAddition } from '../features/add-system/server-addition.ts';
import { type BackupOpener, resolveSource, resolveTypedPath } from './backup-opener.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import { addWithoutSource } from '../features/add-system/add-without-source.ts';
import { scheduleNightly } from '../features/add-system/nightly-offer.ts';

const ADD_KINDS = ['add', 'proposal'] as const;
const UPDATING: TaskRequest = { kind: 'proposal', title: 'Updating the proposal', stages: [] };

function describeScan({ from, root_backup: root }: ScanRequest): TaskRequest {
  const stages = [...(root ? [STAGES.boot] : []), STAGES.read, STAGES.test];
  return { kind: 'add', title: `Scanning ${shortName(from) || 'the backup'}`, stages };
}

function describeAdding(name: string, stages: readonly string[], isNightly: boolean): TaskRequest {
  const all = [...stages, STAGES.check, STAGES.rehearse, ...(isNightly ? [STAGES.schedule] : [])];
  return { kind: 'add', title: `Adding ${name || 'the system'}`, stages: all, hasResult: true };
}

/** Returns the host, context or file name of an address. */
const shortName = (from: string): string =>
  from.includes('://') ? from.replace(/^\w+:\/\/(?:[^@/]*@)?/u, '') : basename(from);

const emptyView = (): AddView => ({
  request: null,
  test: null,
  by: accountName(),
  is_working: false,
  error: null,
  host_key: null,
  candidates: [],
  proposal: null,
  doubted_row: null,
  wants_nightly: null,
  added: null,
  is_signed: false,
});

function withResolvedFolder<Settings extends { into?: string | undefined }>(settings: Settings): Settings {
  return settings.into ? { ...settings, into: resolveTypedPath(settings.into) } : settings;
}

export class AddSystemHandlers {
  readonly #folder: DataFolder;
  readonly #publisher: EventPublisher;
  readonly #opener: BackupOpener;
  readonly #tasks: LongTasks;
  #view = emptyView();
  #addition: ServerAddition | undefined;
  /** The backup passphrase of a scan that waits for a host key to be accepted. */
  #heldPassphrase: Uint8Array | undefined;
  #toSign: AddPlan[] = [];

  constructor(folder: DataFolder, publisher: EventPublisher, opener: BackupOpener, tasks: LongTasks) {
    this.#tasks = tasks;
    this.#folder = folder;
    this.#publisher = publisher;
    this.#opener = opener;
  }

  readonly handlers = {
    'cluster.contexts': ({ kubeconfig }) => {
      const all = listContexts(this.#folder.options.env, kubeconfig.trim() && resolveTypedPath(kubeconfig));
      return { contexts: all.map(({ name, namespace }) => ({ name, namespace })) };
    },
    'add.sandbox-lacks': async () => ({ text: await describeSandboxLacks(this.#folder) }),
    'add.view': () => this.#view,
    'add.scan': ({ request, by, trust, passphrase }) => {
      const { host_key: key } = this.#view;
      const isTrusted = key !== null && key.fingerprint === trust;
      if (isTrusted) acceptHostKey(this.#folder.journal, key, { by, unattended: false });
      return this.#start(describeScan(request), { by, test: null, host_key: null, candidates: [] }, async (search) => {
        const typed = passphrase ?? (isTrusted && this.#isRepeated(request) ? this.#heldPassphrase : undefined);
        if (typed !== this.#heldPassphrase) this.#heldPassphrase?.fill(0);
        this.#heldPassphrase = undefined;
        try {
          await this.#scan(request, { ...search, passphrase: typed });
        } catch (thrown) {
          // The key of a backup server gets the same dialog as that of production, which repeats the scan.
          const failure = thrown instanceof EngineError && thrown.hostKey ? new HostKeyError(thrown.hostKey) : thrown;
          if (failure instanceof HostKeyError) this.#heldPassphrase = typed;
          else typed?.fill(0);
          throw failure;
        }
      });
    },
    'add.select': ({ row, is_selected }) => {
      const addition = this.#current();
      return this.#start(UPDATING, {}, (search) => addition.select(row, is_selected, search));
    },
    'add.edit': ({ row, settings }) => this.#change((addition) => addition.edit(row, withResolvedFolder(settings))),
    'add.edit-all': (settings) => this.#change((addition) => addition.editAll(withResolvedFolder(settings))),
    'add.token': ({ row, token }) => this.#change((addition) => addition.useToken(row, token)),
    'add.ignore': ({ item, reason }) => this.#change((addition) => addition.ignore(item, reason)),
    'add.nightly': ({ is_wanted }) => {
      this.#update({ wants_nightly: is_wanted });
      return {};
    },
    'add.backups': ({ source, covers, passphrase }) => {
      const addition = this.#current();
      const resolved = source && resolveSource(source, this.#folder.credentials);
      return this.#start(UPDATING, {}, async (search) => {
        if (resolved !== null && covers !== undefined)
          await addition.cover(covers.row, covers.item, resolved, { ...search, passphrase });
        else await addition.addBackups(resolved === null ? [] : [resolved], { ...search, passphrase });
      });
    },
    'add.confirm': ({ nightly }) => {
      const addition = this.#current();
      const task = describeAdding(shortName(this.#view.request?.from ?? ''), [STAGES.copy], nightly);
      return this.#start(task, {}, (search) => this.#add(addition, nightly, search));
    },
    'add.without-source': ({ by, ...request }) =>
      this.#start(describeAdding('', [], request.nightly), { ...emptyView(), test: request.test, by }, (search) =>
        this.#addWithoutSource(request, search),
      ),
    'add.sign': async () => {
      await signFiles(this.#folder, this.#toSign, this.#view.by);
      this.#update({ is_signed: this.#toSign.length > 0 });
      this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' });
      return {};
    },
    'add.close': async () => {
      await this.close();
      return {};
    },
  } satisfies Partial<Handlers>;

  /** Resolves after the temporary data has been removed. */
  async close(): Promise<void> {
    await this.#tasks.cancel(ADD_KINDS);
    this.#tasks.dismiss('add');
    this.#addition?.forget();
    this.#addition = undefined;
    this.#heldPassphrase?.fill(0);
    this.#heldPassphrase = undefined;
    this.#toSign = [];
    this.#update(emptyView());
  }

  /** Wipes what was read and entered, unless a task still needs it. */
  forget(): void {
    if (!this.#view.is_working) void this.close();
  }

  #isRepeated(request: ScanRequest): boolean {
    return this.#view.added === null && JSON.stringify(request) === JSON.stringify(this.#view.request);
  }

  async #scan(typed: ScanRequest, search: BackupSearch): Promise<void> {
    const isSame = this.#isRepeated(typed);
    if (!isSame) this.#addition?.forget();
    if (!isSame) this.#addition = undefined;
    this.#update({ request: typed, added: null, is_signed: false, proposal: isSame ? this.#view.proposal : null });
    // Imported lazily, because the readers of production would slow down startup.
    const { ServerAddition } = await import('../features/add-system/server-addition.ts');
    const { from, into, identity, kubeconfig, root_backup: root } = typed;
    const request = {
      ...typed,
      willRehearse: true,
      root_backup: root && { ...root, source: resolveSource(root.source, this.#folder.credentials) },
      from: from === '' || from.includes('://') ? from : resolveTypedPath(from),
      into: into === '' ? join(homedir(), 'runbooks') : resolveTypedPath(into),
      identity: identity && resolveTypedPath(identity),
      kubeconfig: kubeconfig && resolveTypedPath(kubeconfig),
    };
    const found = await ServerAddition.scan(this.#folder, request, search, this.#addition);
    if (Array.isArray(found)) this.#update({ candidates: found });
    else this.#addition = found;
  }

  async #add(addition: ServerAddition, isNightly: boolean, search: BackupSearch): Promise<void> {
    const added = await addition.add(search);
    try {
      this.#showAdded(added);
      this.#update({ added: await addition.finish(added, true, search) });
      if (isNightly) await this.#schedule(search);
    } finally {
      addition.forget();
    }
  }

  async #addWithoutSource(typed: Omit<MethodParams<'add.without-source'>, 'by'>, search: BackupSearch): Promise<void> {
    const { test, checks, secret, nightly, ...request } = withResolvedFolder(typed);
    this.#addition?.forget();
    this.#addition = undefined;
    const proof = this.#folder.proofs.get(test);
    const source = { ...proof.backup.source, at: proof.backup.pattern };
    const knownSecret = secret && { ...secret, key_file: secret.key_file && resolveTypedPath(secret.key_file) };
    const { kept, added } = await this.#opener.withBackup(source, search.signal, ({ passphrase }) =>
      addWithoutSource(this.#folder, { ...search, ...request, backups: [{ proof, checks, knownSecret, passphrase }] }),
    );
    this.#update({ test: kept.proof.id });
    this.#showAdded({ ...NOTHING_ADDED, systems: [added] });
    if (nightly) await this.#schedule(search);
  }

  #showAdded(added: AddedServer): void {
    this.#update({ added });
    const paths = added.systems.flatMap(({ sign_paths }) => sign_paths);
    this.#toSign = planSigning(this.#folder, paths);
    this.#publisher.emitWithHomeChange({ event: 'runbooks.changed' });
  }

  async #schedule(search: BackupSearch): Promise<void> {
    const { added } = this.#view;
    if (added === null || search.signal.aborted) return;
    this.#update({ added: { ...added, nightly: await scheduleNightly(this.#folder, search) } });
  }

  #change(apply: (addition: ServerAddition) => void): Record<string, never> {
    this.#requireIdle();
    const addition = this.#current();
    apply(addition);
    this.#update({ proposal: addition.proposal() });
    return {};
  }

  #requireIdle(): void {
    if (!this.#view.is_working) return;
    throw new EngineError('refused', 'A system is still being added.', {
      hint: 'Wait for it to finish, or cancel it.',
    });
  }

  #current(): ServerAddition {
    if (this.#addition !== undefined && this.#view.added === null) return this.#addition;
    throw new EngineError('refused', 'No system is being added.', {
      hint: 'Scan a server, a cluster or a Compose file first.',
    });
  }

  #start(request: TaskRequest, change: Partial<AddView>, work: (search: BackupSearch) => Promise<void>) {
    this.#requireIdle();
    this.#update({ ...change, error: null, is_working: true });
    void this.#tasks.run(request, async (task) => {
      const { signal } = task;
      try {
        await work({ by: this.#view.by, signal, onProgress: (progress) => task.report(progress) });
      } catch (thrown) {
        if (thrown instanceof HostKeyError) this.#update({ host_key: thrown.key });
        else if (!signal.aborted)
          this.#update({ error: toEnvelope(thrown), doubted_row: this.#addition?.doubtedRow ?? null });
      } finally {
        this.#update({ is_working: false });
        if (this.#view.added === null) this.#update({ proposal: this.#addition?.proposal() ?? null });
        this.#publisher.emit({ event: 'home.changed' });
      }
    });
    return {};
  }

  #update(change: Partial<AddView>): void {
    this.#view = { ...this.#view, ...change };
    this.#publisher.emit({ event: 'add.changed' });
  }
}
