/** Proposes a system for a document and the user's choices. The same input always gives the same rows. */
import { COUNT_LIMITS } from '../../../../contract/limits.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { ImportChoices, ImportFacts, ImportProposal } from '../../../../contract/plan-import.ts';
import { nullIfTooDeep } from '../../../base/files/nesting.ts';
import type { ReadDocument } from '../read-source.ts';
import { shorten, toId } from '../runbook-text.ts';
import { tooDeepToImport } from '../source.ts';
import { describeRow } from './describe-rows.ts';
import { type DraftedRunbook, draftRunbook, type DraftSetting, type Scenario } from './draft-runbook.ts';
import { type Contact, findContacts, findDrillInterval, findObjectives, type Objectives } from './facts.ts';
import { summarise } from './format-draft.ts';
import { decideRoles } from './guess-roles.ts';
import { type DecidedRow, listRows, type Row } from './rows.ts';

const USUAL_INTERVAL = '6mo';

export interface ImportSetting extends Pick<DraftSetting, 'author' | 'withPlaces' | 'isReviewed'> {
  /** Whether the objectives go into a new system file. Otherwise each runbook has them. */
  hasSystemFile: boolean;
  /** The ids of this laptop's systems and runbooks. */
  taken: readonly string[];
}

export interface ImportPlan {
  proposal: ImportProposal;
  system: string;
  objectives: Objectives;
  runbooks: DraftedRunbook[];
  contacts: Contact[];
  contactsFile: string | undefined;
}

/** Returns a function that gives out ids which are not taken. */
function freeIds(taken: readonly string[]): (wanted: string) => string {
  const used = new Set(taken);
  return (wanted) => {
    let id = wanted;
    for (let count = 2; used.has(id); count += 1) id = `${wanted}-${count}`;
    used.add(id);
    return id;
  };
}

function readFacts({ title, name }: ReadDocument, rows: readonly Row[], chosen: ImportChoices['facts']): ImportFacts {
  const { rto = null, rpo = null } = findObjectives(rows);
  return {
    title: chosen.title ?? (shorten(title ?? '', 140) || shorten(name.replace(/\.\w+$/u, ''), 140) || 'Recovery plan'),
    rto: chosen.rto === undefined ? rto : chosen.rto,
    rpo: chosen.rpo === undefined ? rpo : chosen.rpo,
    drill_every: chosen.drill_every ?? findDrillInterval(rows) ?? USUAL_INTERVAL,
    attach_to: chosen.attach_to ?? null,
  };
}

/** Returns the index of each row's scenario, or null for a row outside them, which every runbook gets. */
function assignRows(rows: readonly DecidedRow[], headings: readonly Row[]): (number | null)[] {
  const indexes = new Map(headings.map(({ id }, index) => [id, index]));
  return rows.map(
    (row) => [...row.parents, row].map(({ id }) => indexes.get(id)).findLast((one) => one !== undefined) ?? null,
  );
}

function propose(document: ReadDocument, choices: ImportChoices, setting: ImportSetting): ImportPlan {
  const all = listRows(document.pieces);
  if (all.length > COUNT_LIMITS.importedRows)
    throw new EngineError(
      'refused',
      `${document.name} has more than ${COUNT_LIMITS.importedRows} paragraphs and commands.`,
      {
        hint: 'Split the file and import each part separately.',
      },
    );
  const rows = decideRoles(all, choices.roles);
  const headings = rows.filter(({ role }) => role === 'scenario');
  const owners = assignRows(rows, headings);
  const shared = rows.filter(({ id }) => owners[id] === null);
  const facts = readFacts(document, shared, choices.facts);
  const objectives = { ...(facts.rto && { rto: facts.rto }), ...(facts.rpo && { rpo: facts.rpo }) };
  const freeId = freeIds(setting.taken);
  const wanted = toId(facts.title, toId(document.name.replace(/\.\w+$/u, ''), 'imported'));
  const system = facts.attach_to ?? freeId(wanted);
  const contacts = findContacts(rows);
  const soleId = facts.attach_to === null ? system : freeId(wanted);
  const contactsFile = contacts.length === 0 ? undefined : `${soleId}.contacts.yaml`;

  const scenarioOf = (heading: Row | undefined, index: number): Scenario => {
    const own = rows.filter(({ id }) => owners[id] === index);
    const fitting =
      heading &&
      choices.facts.rto === undefined &&
      choices.facts.rpo === undefined &&
      findObjectives(shared, heading.plain);
    const stated = Object.entries({ ...objectives, ...fitting, ...findObjectives(own) });
    const isInherited = ([name, value]: [string, string]): boolean =>
      setting.hasSystemFile && Object.entries(objectives).some((one) => one[0] === name && one[1] === value);
    return {
      id:
        heading === undefined
          ? soleId
          : freeId(toId(heading.plain.replace(/^(?:scenario|runbook)\b[\s\d]*[:—–-]/iu, ''), 'scenario')),
      title: heading === undefined ? facts.title : shorten(heading.plain, 150),
      rows: rows.filter(({ id }) => [index, null].includes(owners[id] ?? null)),
      ownObjectives: stated.every(isInherited) ? {} : Object.fromEntries(stated),
      rto: stated.find(([name]) => name === 'rto')?.[1],
      drillEvery: index === 0 ? facts.drill_every : undefined,
    };
  };
  const scenarios = headings.length === 0 ? [scenarioOf(undefined, 0)] : headings.map(scenarioOf);
  const runbooks = scenarios.map((scenario) =>
    draftRunbook(scenario, { ...setting, document, system, values: choices.values, contactsFile }),
  );
  const empty = runbooks.find(({ steps }) => steps.length === 0);
  const isKnown = facts.attach_to === null || setting.taken.includes(facts.attach_to);
  const unknownSystem = isKnown ? null : `This laptop has no system named ${facts.attach_to}.`;
  const proposal: ImportProposal = {
    name: document.name,
    format: document.format,
    digest: document.digest,
    lines: rows.flatMap(({ plain }) => plain.split('\n')).filter((line) => line.trim() !== '').length,
    facts,
    contacts: contacts.length,
    runbooks: runbooks.map(({ id, title, steps }) => {
      const rehearsed = steps.filter(({ isRehearsed, fields }) => isRehearsed === true && fields !== null).length;
      return { id, title, steps: steps.length, rehearsed };
    }),
    rows: rows.map((row) => describeRow(row, owners[row.id] ?? null, runbooks[owners[row.id] ?? 0])),
    notes: summarise(document.notes),
    problem:
      unknownSystem ??
      (empty === undefined
        ? null
        : `No commands or instructions were found in ${headings.length === 0 ? document.name : `"${empty.title}"`}.`),
  };
  return { proposal, system, objectives, runbooks, contacts, contactsFile };
}

/** @throws EngineError `refused` */
export function proposeImport(document: ReadDocument, choices: ImportChoices, setting: ImportSetting): ImportPlan {
  const plan = nullIfTooDeep(() => propose(document, choices, setting));
  if (plan === null) throw tooDeepToImport();
  return plan;
}
