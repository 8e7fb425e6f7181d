/** Converts the actions from `planLoad` to commands that the user can run on a dump. */
import { posix } from 'node:path';
import { sqlName, sqlText } from '../../contract/quoting.ts';
import type { StepAction } from '../../contract/step.ts';
import { type LoadTarget, STAGED } from './core/load-target.ts';
import { planLoad } from './plan-load.ts';
import { fillTemplate, escapeTemplate } from '../base/shell/template.ts';
import { feed, type StockCommand, type StockCommandInputs, type StockDump } from '../backups/commands/stock-command.ts';

export type Values = Readonly<Record<string, string>>;

/** Describes a server that local clients connect to directly. */
export function directTarget(
  about: Pick<LoadTarget, 'into' | 'mode' | 'name'>,
  options: readonly string[] = [],
): LoadTarget {
  const withLogin = (argv: string[]): string[] => argv.toSpliced(1, 0, ...options.map(escapeTemplate));
  return {
    ...about,
    name: escapeTemplate(about.name),
    client: withLogin,
    withLogin,
    onMachine: (argv) => argv,
    named: (word) => word,
    fact: (fact) => `{{${fact}}}`,
  };
}

export const applies = ({ only_if: condition }: StepAction, values: Values): boolean =>
  condition === undefined || values[condition.name] === condition.is;

export const fillArgs = (argv: readonly string[], values: Values): string[] =>
  argv.map((arg) => fillTemplate(arg, values, { in: 'argv' }));

/**
 * Actions that only read or count are omitted, because their results are already in `values`.
 * @param roles roles to create, with their options
 */
export function loadCommands(
  actions: readonly StepAction[],
  { input, form }: Pick<StockDump, 'input' | 'form'>,
  captured: Values = {},
  roles: ReadonlyMap<string, string> = new Map(),
): StockCommand[] {
  const values = { options: '', ...captured, form };
  return actions.flatMap((action): StockCommand[] => {
    const { run = [], stdin, capture, verify } = action;
    if (!applies(action, values)) return [];
    const file = stdin !== undefined && 'file' in stdin ? posix.basename(stdin.file) : null;
    if (file === STAGED.data) return [feed(input, fillArgs(run, values))];
    if (file === STAGED.roles && roles.size > 0)
      return [{ pipe: [['printf', String.raw`%s\n`, ...[...roles].map(createRole)], fillArgs(run, values)] }];
    return (file ?? capture ?? verify ?? null) === null ? [{ run: fillArgs(run, values) }] : [];
  });
}

function createRole([role, options]: readonly [string, string]): string {
  const block = `BEGIN CREATE ROLE ${sqlName(role)} ${options}; EXCEPTION WHEN duplicate_object THEN NULL; END`;
  return `DO ${block.includes('$') ? sqlText(block) : `$$${block}$$`};`;
}

/**
 * Returns the restore command builders for dumps that a database client loads. The commands load into the client's
 * default server.
 */
export function loadedByClient(stockDump: (places: StockCommandInputs) => StockDump) {
  const stockCommands = (places: StockCommandInputs): StockCommand[] => {
    const dump = stockDump(places);
    const mode = dump.isWholeServer === true ? 'all-databases' : 'create';
    const actions = planLoad(directTarget({ into: dump.into, mode, name: places.database }));
    return [...(dump.caution === undefined ? [] : [{ comment: dump.caution }]), ...loadCommands(actions, dump)];
  };
  return { stockDump, stockCommands };
}
