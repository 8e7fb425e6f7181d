/** Proposes and plans a system that adopts an example, without a cluster or a database server. */
import type { AddSettings } from '../../electron/contract/add-system.ts';
import { listUnanswered } from '../../electron/contract/adopted-example.ts';
import { NO_CHECK } from '../../electron/contract/check-settings.ts';
import type { Example } from '../../electron/contract/demo.ts';
import { type DataItem, KubernetesNamespace } from '../../electron/contract/snapshot.ts';
import { proposeSettings } from '../../electron/engine/features/add-system/propose-system.ts';
import { proposeTemplate, proposeTemplateCheck } from '../../electron/engine/features/add-system/propose-template.ts';
import { requireFit } from '../../electron/engine/features/system-plan/adopt/fit-template.ts';
import { readExample } from '../../electron/engine/features/system-plan/adopt/read-example.ts';
import type { OfferedBackup } from '../../electron/engine/features/system-plan/offer-backups.ts';
import { planAddedSystem } from '../../electron/engine/features/system-plan/plan-added.ts';
import type { SystemPlan } from '../../electron/engine/features/system-plan/system-plan.ts';
import { parsePlanned, writePlan } from '../../electron/engine/features/system-plan/write-plan.ts';
import { NOT_SURVEYED } from '../../electron/engine/snapshots/sources/survey-server.ts';
import type { Reading } from '../../electron/engine/snapshots/store/source.ts';
import { SHOP_PROOF } from '../engine/reports/signed-pages/shop-restore-test.ts';

interface Options {
  /** Defaults to the example's name. */
  system?: string;
  folder?: string;
  /** The tables in each dump. By default, they are unknown. */
  tables?: string[];
  /** The names of the volumes that have a backup. */
  volumes?: string[];
  settings?: Partial<AddSettings>;
}

function dumpOf({ name }: DataItem, tables: string[]): OfferedBackup {
  const at = `/mnt/nas/${name}.dump`;
  const proof = { ...SHOP_PROOF, tables: [], backup: { ...SHOP_PROOF.backup, name, pattern: at, source: { at } } };
  const samples = { part: '', texts: [], pages: [] };
  const databases = [{ ...samples, kind: null, name, isOneOfSeveral: false, tables, matches: [] }];
  const tested = { proof, folders: [], databases, passphrase: undefined, ownKey: undefined };
  const choice = { id: at, backup: at, title: name, made_at: proof.ended_at, evidence: '', is_match: true };
  return { ...choice, ...samples, tested, folder: '', only: undefined, database: undefined, isAnonymous: false };
}

function parse(plan: SystemPlan) {
  const texts = writePlan(plan);
  const { runbook, findings } = parsePlanned(plan.path, texts);
  if (runbook === null) throw new Error(`${plan.id}: ${findings.map(({ message }) => message).join('\n')}`);
  return { ...runbook, text: texts.runbook, beside: texts.beside, plan };
}

/** Every database has a dump. `asked` has the parameters that `system add` prompts for. */
export function proposeAdoption(name: Example, reading: Reading, options: Options = {}) {
  const { system = name, folder = '/nonexistent', tables = [], volumes = [] } = options;
  const { deployment } = reading;
  const { context, namespace } = KubernetesNamespace.parse(deployment.runtime);
  const example = readExample(name);
  const snapshot = { kubernetes: namespace, on: 'cluster' };
  const site = { existing: null, host: { kubernetes: context, namespace }, tls: NOT_SURVEYED.tls };
  const source = { settings: snapshot, definition: {}, baseDir: folder };
  const scan = { ...site, name: system, into: folder, kubeconfig: '', source, access: null, reading, measured: null };
  const check = proposeTemplateCheck(example, reading) ?? NO_CHECK;
  const settings = { ...proposeSettings({ ...scan, example }, new Map(), check, site.tls), ...options.settings };
  const covered = deployment.data.filter((item) => item.kind === 'database' || volumes.includes(item.name));
  const covers = covered.map((item) => ({ item: item.id, offer: dumpOf(item, tables) }));
  const request = { example, reading, settings, covers };
  const proposal = proposeTemplate(request, system);
  return {
    ...proposal,
    asked: listUnanswered(proposal.values).map((value) => value.name),
    /** @throws if the system does not fit, or a runbook is invalid */
    plan() {
      const files = {
        system,
        systemPath: `${folder}/${system}.system.yaml`,
        author: { owner: 'Kim', now: new Date() },
      };
      const about = { snapshot, deployment, settings, covers, sandbox: { kubernetes: 'staging' } };
      const [first, ...rest] = planAddedSystem({ ...site, ...files, ...about, fit: requireFit(request) }).plans;
      return { rebuild: parse(first), others: rest.map(parse) };
    },
  };
}
