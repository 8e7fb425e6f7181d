/** Scans production, and asks for the host key and the project where that is needed. */
import { type ScanRequest, SOURCE_LABELS, type RootBackup } from '../../contract/add-system.ts';
import { EngineError } from '../../contract/errors.ts';
import { splitList } from '../../contract/system-answers.ts';
import { describeSandboxLacks } from '../../engine/features/add-system/sandbox-lacks.ts';
import { ServerAddition } from '../../engine/features/add-system/server-addition.ts';
import type { Candidate } from '../../engine/snapshots/sources/candidate.ts';
import type { Dialog } from '../prove/dialog.ts';
import type { AddContext } from './context.ts';
import { withHostKeys } from './ask-host-keys.ts';
import { readTemplate, rootBackupOf, sandboxServerOf } from './options.ts';
import { isCluster } from '../../contract/cluster-address.ts';
import { targetOfContext } from '../../engine/features/add-system/cluster-targets.ts';
import { readSandbox } from './options.ts';
import { parseTimeOption } from '../option-values.ts';
import { sourceOf } from '../prove/open-backup.ts';

function readRootBackup({ session, options }: AddContext): RootBackup | undefined {
  const path = rootBackupOf(options);
  if (path === undefined) return undefined;
  const time = parseTimeOption('--time', options.time);
  return { source: sourceOf(session, path, options), time, sandbox: sandboxServerOf(options) };
}

export async function scanSource(context: AddContext, name: string): Promise<ServerAddition> {
  const { session, options, dialog, withProgress } = context;
  const { from = '', project, unit, into = '.', via = '', identity = '', sudo = false, kubeconfig = '' } = options;
  const request: ScanRequest = {
    name,
    all: options.all,
    root_backup: readRootBackup(context),
    without_server: options.withoutServer,
    template: readTemplate(options),
    via,
    sudo,
    select: [...(project === undefined ? [] : [project]), ...unit],
    into: session.path(into),
    from: from === '' || from.includes('://') ? from : session.path(from),
    identity: identity && session.path(identity),
    kubeconfig: kubeconfig && session.path(kubeconfig),
  };
  const { sandbox = '' } = options;
  // A mistyped context is refused before the scan, which can take minutes.
  if (isCluster(from) && isCluster(sandbox))
    targetOfContext(session.io.env, readSandbox(sandbox), [request.kubeconfig, '']);
  const isRehearsedHere = options.all === true && options.rehearse && sandbox === '' && from.startsWith('ssh://');
  const lacks = isRehearsedHere ? await describeSandboxLacks(session.writer()) : null;
  if (lacks !== null) session.terminal.progress(lacks);
  const scan = () =>
    withProgress((work) => ServerAddition.scan(session.writer(), { ...request, willRehearse: options.rehearse }, work));
  for (;;) {
    const found = await withHostKeys(context, scan);
    if (!Array.isArray(found)) return found;
    request.select = await askCandidates(dialog, found);
  }
}

async function askCandidates(dialog: Dialog | null, candidates: readonly Candidate[]): Promise<string[]> {
  const hasNamespaces = candidates.some(({ kind }) => kind === 'kubernetes');
  if (dialog === null && hasNamespaces)
    throw new EngineError('usage', 'The cluster has several namespaces.', {
      hint: `Use --from kubernetes://CONTEXT/NAMESPACE with one of: ${candidates.map(({ name }) => name).join(', ')}. For the whole cluster, use --all instead of a name.`,
    });
  if (dialog === null)
    throw new EngineError('usage', 'The host runs several projects or services.', {
      hint: `Add one of: ${candidates.map(({ kind, name }) => `${kind === 'systemd' ? '--unit' : '--project'} ${name}`).join(', ')}. For the whole server, use --all instead of a name.`,
    });
  for (const [index, { kind, name, detail, isRunning }] of candidates.entries())
    dialog.say(`  ${index + 1}  ${SOURCE_LABELS[kind]} ${name}: ${detail}${isRunning ? '' : ' (stopped)'}`);
  dialog.say('To add all of them, run the command with --all instead of a name.');
  const read = (text: string) => splitList(text).map((word) => candidates[Number(word) - 1]);
  await dialog.discardTypedLines();
  const what = hasNamespaces ? 'one namespace' : 'one project, or one or more services';
  const typed = await dialog.askValue(`Which is the system? Enter ${what}`, '', (text) => {
    const chosen = read(text);
    const isValid =
      chosen.length > 0 && chosen.every((one) => one !== undefined && (chosen.length === 1 || one.kind === 'systemd'));
    return isValid ? null : `Enter a number from 1 to ${candidates.length}.`;
  });
  return read(typed).flatMap((one) => one?.name ?? []);
}
