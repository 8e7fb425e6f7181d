/** Compares the latest backups of one system with production, from the restore tests of one round of checks. */
import type { ProbeOf } from '../../../contract/check.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { ComparisonRow, ProductionComparison } from '../../../contract/production-comparison.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { capitalize } from '../../../contract/wording.ts';
import type { BackupContext, OpenedContent } from '../../backups/core/context.ts';
import { sampledIn } from '../../comparison/files/measure-backup.ts';
import { arrangeRows, notCompared } from '../../comparison/rows.ts';
import type { SelectedBaseline } from '../../comparison/store.ts';
import { failed, type Statement, notChecked } from './statement.ts';
import type { Restore } from './judge-contents.ts';
import { findUncovered } from './judge-coverage.ts';
import { compareBackups } from '../../comparison/backups/compare-backups.ts';
import { type MeasuredRestore, mergeRestores } from '../../comparison/backups/measured-restore.ts';
import { filesOfBaselines, RestoreMeasurement } from '../../comparison/backups/restore-measurement.ts';
import { isRestoredByOthers, type KnownData, OtherDumps, reportUnrestored } from './unrestored/unrestored-dumps.ts';
import { reportUndeclared } from './unrestored/undeclared-databases.ts';
import { guardRoot } from './guard-root.ts';
import { countData } from '../../comparison/backups/count-data.ts';
import { filterOfOthers, type RestoreScope } from '../../backups/core/restore-scope.ts';
import type { ProductionWitness } from '../../backups/core/production-witness.ts';
import type { ExcludeRule } from '../../comparison/occasion.ts';
import { type ComparedBackup, POINT_IDENTITY } from '../../../contract/backup-comparison.ts';

export type Observer = Pick<BackupContext, 'onOpened' | 'digestsFile' | 'witnesses'>;
type Steps = Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded'>;

export interface ComparedBackups {
  comparison: ProductionComparison;
  /** The ids of the data items about which the comparison has the last word. */
  decided: string[];
  backups?: ComparedBackup[];
  problems: Statement[];
}

interface OpenedBackup extends Pick<ProbeResult, 'evidence'> {
  check: string;
  items: readonly string[];
}

interface TestedRestore {
  measurement: RestoreMeasurement;
  result: ProbeResult;
  /** The paths of the dumps in its backup that are not of this system. */
  otherDumps: string[];
  notes: ComparisonRow[];
}

const keyOf = ({ check, into, backup }: Restore): string => JSON.stringify([check, into, backup]);

export class BackupComparer {
  readonly #dataDir: string;
  readonly #deployment: Deployment;
  readonly #selected: SelectedBaseline;
  readonly #tested = new Map<string, TestedRestore>();

  constructor(dataDir: string, deployment: Deployment, selected: SelectedBaseline) {
    this.#dataDir = dataDir;
    this.#deployment = deployment;
    this.#selected = selected;
  }

  /** Prepares to measure what each step takes from a backup, while a restore test has it open. */
  watch(check: string, { restores = [], excluded = [] }: Steps, scope: RestoreScope | undefined) {
    const deployment = this.#deployment;
    const selected = this.#selected;
    const targets = restores.map(({ into }) => into);
    const own = restores.filter((restore) => restore.check === check);
    const measurements = new Map(
      own.map((restore) => {
        const guard = guardRoot(this.#dataDir, selected.baseline.system, restore.into, restore.backup);
        return [restore, new RestoreMeasurement({ deployment, restore, targets, selected, guard })];
      }),
    );
    const witness: ProductionWitness = {
      scope,
      key: `${selected.baseline.system}/${check}`,
      reportsDifferences: false,
      count: () => countData([...measurements.values()], { deployment, excluded, selected }),
      notes: [],
    };
    const see = async (content: OpenedContent): Promise<void> => {
      for (const measurement of measurements.values()) await measurement.see(content);
    };
    return { measurements, witness, see, digestsFile: sampledIn(filesOfBaselines(selected)) };
  }

  /** Runs the restore test of a backup, and keeps its measurements for `compare`. */
  async observe(
    check: string,
    steps: Steps,
    test: (observer: Observer) => Promise<ProbeResult>,
    { scope, neighbours }: { scope: RestoreScope | undefined; neighbours: () => KnownData[] },
  ): Promise<ProbeResult> {
    const { measurements, witness, see, digestsFile } = this.watch(check, steps, scope);
    const { excluded = [] } = steps;
    const known = { deployment: this.#deployment, excluded, production: this.#selected.baseline.measurement.databases };
    const dumps = new OtherDumps(known, neighbours, filterOfOthers(scope));
    const onOpened = async (content: OpenedContent): Promise<void> => {
      await see(content);
      await dumps.see(content);
    };
    const witnesses = measurements.size === 0 ? [] : [{ ...witness, reportsDifferences: true }];
    const result = await test({ onOpened, digestsFile, witnesses });
    const notes = isVerified(result.outcome) ? witness.notes : [];
    for (const [restore, measurement] of measurements)
      this.#tested.set(keyOf(restore), { measurement, result, otherDumps: dumps.paths, notes });
    return result;
  }

  hasObserved(restore: Restore): boolean {
    return this.#tested.has(keyOf(restore));
  }

  /** @param others The backup checks of other systems. */
  compare(
    steps: Steps,
    others: readonly ProbeOf<'backup'>[],
    now: number,
    excludeRules?: readonly ExcludeRule[],
  ): ComparedBackups {
    const { restores = [], excluded = [] } = steps;
    const measured: MeasuredRestore[] = [];
    const opened: OpenedBackup[] = [];
    const problems: Statement[] = [];
    for (const restore of restores) {
      const tested = this.#tested.get(keyOf(restore));
      if (tested === undefined) continue;
      const failure = isVerified(tested.result.outcome) ? undefined : tested.result.summary;
      const result = tested.measurement.result(failure);
      measured.push(result);
      if (failure === undefined || result.period !== null)
        opened.push({ check: restore.check, items: result.items, evidence: tested.result.evidence });
      const refusal = tested.measurement.findRefusal();
      if (refusal !== null) problems.push(failed(refusal));
      // An unreadable backup must not clear the differences that an earlier round has found.
      if (failure !== undefined && result.period === null)
        problems.push(
          notChecked('not-restored', `The backup of ${restore.into.name} was not compared with production. ${failure}`),
        );
    }
    const comparison = compareBackups({
      deployment: this.#deployment,
      excluded,
      selected: this.#selected,
      restores: measured,
      now,
      excludeRules,
    });
    const handled = [...excluded, ...measured.flatMap(({ items }) => items)];
    const rows = arrangeRows([
      ...comparison.rows,
      ...reportUndeclared(this.#deployment, this.#selected.baseline.measurement.databases, handled),
      ...new Set(restores.flatMap((restore) => this.#tested.get(keyOf(restore))?.notes ?? [])),
      ...this.#listUncovered(steps),
      ...this.#listUnrestored(restores, others),
    ]);
    return {
      comparison: { ...comparison, rows },
      decided: this.#listDecided(measured, rows),
      backups: this.#assignDifferences(opened, rows),
      problems,
    };
  }

  /** A difference that belongs to no data item counts for every backup. */
  #assignDifferences(opened: readonly OpenedBackup[], rows: readonly ComparisonRow[]): ComparedBackup[] {
    const all = rows.flatMap(({ difference }) => difference ?? []);
    return [...Map.groupBy(opened, ({ check }) => check)].map(([check, steps]) => ({
      system: this.#selected.baseline.system,
      check,
      identity: Object.fromEntries(
        Object.entries(steps[0]?.evidence ?? {}).filter(([name]) => POINT_IDENTITY.includes(name)),
      ),
      differences: all
        .filter(({ data_item: item }) => item === undefined || steps.some(({ items }) => items.includes(item)))
        .map(({ id }) => id),
    }));
  }

  #listUncovered({ restores = [], excluded = [] }: Steps): ComparisonRow[] {
    const targets = restores.map(({ into }) => into);
    return findUncovered(this.#deployment, targets, excluded).map(({ kind, name }) => {
      const part = kind === 'database' ? 'databases' : 'files';
      const item = `${capitalize(kind)} ${name}`;
      return notCompared(
        { part, item, production: 'Exists', found: 'No backup' },
        'No step restores it. Add a backup, or exclude it.',
      );
    });
  }

  #listUnrestored(restores: readonly Restore[], others: readonly ProbeOf<'backup'>[]): ComparisonRow[] {
    return [...Map.groupBy(restores, ({ backup }) => backup.at)].flatMap(([at, own]) => {
      const tested = own.flatMap((restore) => this.#tested.get(keyOf(restore)) ?? []);
      return tested
        .flatMap(({ otherDumps }) => otherDumps)
        .filter((path) => !tested.some(({ measurement }) => measurement.takes(path)))
        .filter((path) => !isRestoredByOthers(at, path, others))
        .map(reportUnrestored);
    });
  }

  /** A baseline from before the backup cannot tell a gap from a deletion, so it only decides by finding a difference. */
  #listDecided(restores: readonly MeasuredRestore[], rows: readonly ComparisonRow[]): string[] {
    const { measurement, measured_at } = this.#selected.baseline;
    const earlier = restores.filter(({ made_ms }) => (made_ms ?? Infinity) <= Date.parse(measured_at));
    const inProduction = listMeasured(measurement);
    const inBoth = listMeasured(mergeRestores(earlier)).filter((item) => inProduction.includes(item));
    return [...inBoth, ...rows.flatMap(({ difference }) => difference?.data_item ?? [])];
  }
}

const listMeasured = ({ files, databases }: Pick<MeasuredRestore, 'files' | 'databases'>): string[] =>
  [...files, ...databases].filter(({ kind }) => kind !== 'unmeasured').map(({ item }) => item);
