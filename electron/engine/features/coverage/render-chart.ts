/** Renders a Helm chart with `helm template`, which contacts no cluster. */
import { devNull } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { isFile } from '../../base/files/file-access.ts';
import { parseDocuments, textAt, tryReadDeploymentFile } from '../../base/files/foreign-yaml.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import type { Inventory } from '../../snapshots/inventory/inventory.ts';
import type { DeploymentDocument } from '../../platforms/platform.ts';

export interface ChartOptions {
  env: Readonly<Record<string, string | undefined>>;
  namespace: string | undefined;
  values: readonly string[];
  /** The releases that production is known to have. Their names determine those of the objects. */
  releases: readonly { name: string; chart: string }[];
}

const CHART_FILE = 'Chart.yaml';

export const isChartFolder = (path: string): boolean => isFile(join(path, CHART_FILE));
export const chartFolderOf = (path: string): string => (basename(path) === CHART_FILE ? dirname(path) : path);
export const isValuesFile = (path: string): boolean => /values.*\.ya?ml$/iu.test(basename(path)) && isFile(path);

export function renderChart(inventory: Inventory, folder: string, options: ChartOptions): DeploymentDocument[] {
  const { namespace, values, releases } = options;
  const unread = (why: string): [] => {
    inventory.unread.add(`${inventory.nameOf(join(folder, CHART_FILE))}: ${why}.`);
    return [];
  };
  const env = { ...toolEnvironment(options.env, []), KUBECONFIG: devNull };
  const helm = findProgramPath('helm', env);
  if (helm === null) return unread('helm is not installed. Install it, or pass the output of "helm template"');
  const chart = textAt(parseDocuments(tryReadDeploymentFile(join(folder, CHART_FILE)) ?? '').documents[0], 'name');
  const release = releases.find((one) => one.chart === chart)?.name ?? chart ?? 'release';
  const flags = [...values.map((file) => `--values=${file}`), ...(namespace ? [`--namespace=${namespace}`] : [])];
  const request = { env, timeoutMs: 60_000, keepsOutput: true, keepsErrors: true };
  const { status, stdout, stderr } = runBlocking(
    [helm, 'template', '--skip-tests', ...flags, '--', release, folder],
    request,
  );
  const { documents, fault } = parseDocuments(stdout);
  if (status !== 0 || fault !== null) {
    const said = nonEmptyLines(stderr)
      .find((line) => line.startsWith('Error: '))
      ?.slice(7, 300);
    return unread(`"helm template" failed${said ? ` (${said})` : ''}. Also pass the values file of production`);
  }
  const used = values.length === 0 ? 'its default values' : values.map((file) => inventory.nameOf(file)).join(' and ');
  const advice = values.length === 0 ? ' If production has other values, also pass its values file.' : '';
  inventory.notes.add(`The chart ${chart ?? folder} was rendered as the release ${release}, with ${used}.${advice}`);
  for (const path of [folder, ...values]) inventory.addPath(path, undefined, { kind: 'file' });
  return documents
    .filter((value) => textAt(value, 'kind') !== undefined)
    .map((value) => ({ file: folder, value, isRendered: true }));
}
