/**
 * Write operations on reports: adding details and signing. All changes are journaled. A revision is frozen at its first
 * signature, and anything recorded later goes into the next revision.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { Report } from '../../../contract/report.ts';
import { REPORT_FACT_FIELDS, REPORT_FACT_NAMES, ReportFacts } from '../../../contract/report-facts.ts';
import type { ReportStatus } from '../../../contract/report-signature.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { signNote, toNoteLine } from '../../base/signed-note/note.ts';
import { revokedRefusal, type EnrolledPerson, type People } from '../../audit-log/people/people.ts';
import { bytesToSign, formatStatement } from './canonical-report.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import {
  draftReport,
  readReport,
  readReportedRun,
  withSignatures,
  type ReportedRun,
  type ReportRecord,
} from './read-report.ts';
import { storeSignedFiles } from './report-files.ts';
import { toRevisionSignatures, type ReportRevision } from './report-history.ts';
import { readRunFacts } from './run-facts.ts';
import { signerTitle } from './trust-parts.ts';
import { nameKey } from '../../audit-log/people/person-name.ts';
import { listUnassigned, refuseUnassigned } from './unassigned-items.ts';
import { maskAllFields } from '../../base/secrets/typed-secrets.ts';

export interface ReportCompletion {
  /** The name of the person who adds the details. */
  by: string;
  facts: ReportFacts;
  reason?: string | undefined;
}

export interface SignReportRequest {
  person: string;
  role: string;
  passphrase: string;
}

/** Roles that can always sign a report, in addition to the signing roles in its runbook. */
const STANDARD_SIGNER_ROLES: readonly string[] = ['operator', 'witness', 'compliance-officer'];
/** Aliases under which a role can be enrolled. */
const ROLE_ALIASES: Readonly<Record<string, readonly string[]>> = { 'compliance-officer': ['compliance'] };

/** If a runbook lists one of these aliases as a signing role, it does not add another signature. */
const OTHER_NAMES = Object.values(ROLE_ALIASES).flat();

export class ReportManager {
  readonly #record: ReportRecord & { reader: Journal };
  readonly #people: People;

  constructor(record: ReportRecord & { reader: Journal }, people: People) {
    this.#record = record;
    this.#people = people;
  }

  read(view: RunView, revision?: number): Report {
    return readReport(this.#record, view, revision);
  }

  status(view: RunView): ReportStatus {
    return readReportStatus(this.#record, view, this.#people.all());
  }

  /**
   * Throws EngineError `refused` if no details are given, the name is invalid or the person's enrollment was revoked.
   */
  complete(view: RunView, { by, facts, reason }: ReportCompletion): ReportStatus {
    const { reader: journal } = this.#record;
    const said = ReportFacts.parse(maskAllFields(facts));
    if (Object.values(said).every((fact) => fact === undefined))
      throw new EngineError('refused', 'There is nothing to add to the report.', {
        hint: 'Fill in at least one field.',
      });
    const id = this.#people.idOf(by);
    const person = this.#people.find(id);
    const refusal = revokedRefusal(person);
    if (refusal !== null) throw refusal;
    if (said.type !== undefined && view.mode !== 'rehearsal')
      throw new EngineError('refused', `A ${view.mode} run cannot be a restore test.`, {
        hint: 'Only a rehearsal can be a restore test.',
      });
    refuseSameWitness(said, readReportedRun(this.#record, view), this.#people);
    const { sha256, size } = journal.blobs.put(Buffer.from(toCanonicalJson(said)));
    journal.append({
      type: 'report.completed',
      run: view.id,
      actor: `person/${id}`,
      data: { by: person?.name ?? toNoteLine(by), facts: { sha256, size }, reason: reason ?? null },
    });
    return this.status(view);
  }

  /**
   * Throws EngineError `refused` if the run has not ended, the person cannot sign in that role, the passphrase is
   * wrong or an action item of a tabletop exercise is unassigned, and `not-found` for an unknown person.
   */
  async sign(view: RunView, { person: id, role, passphrase }: SignReportRequest): Promise<ReportStatus> {
    const { reader: journal, clock } = this.#record;
    const refusal = signRefusal(readReportedRun(this.#record, view), this.#people.find(id), role);
    if (refusal !== null) throw refusal;
    const signer = await this.#people.unlock(id, passphrase);
    const person = this.#people.require(id);
    // Check again, because another window may have signed or corrected the report while the passphrase was being
    // verified.
    const run = readReportedRun(this.#record, view);
    const again = signRefusal(run, person, role);
    if (again !== null) throw again;
    refuseUnassigned(listUnassigned(this.#record, run));
    const revision = this.#revisionToSign(view);
    const at = new Date(clock.now()).toISOString();
    const said = { person: id, name: toNoteLine(person.name), role, at, enrolled_at: person.enrolled_at };
    const text = formatStatement({
      run: view.id,
      revision: revision.number,
      sha256: revision.sha256,
      ...said,
      before: revision.signatures.at(-1)?.note ?? null,
    });
    // The device countersigns to attest who was enrolled with that key.
    const note = signNote(text, [signer]) + journal.sign(text).slice(text.length + 1);
    const blob = journal.blobs.put(Buffer.from(note));
    const signatures = [...revision.signatures, { ...said, note, vkey: person.vkey }];
    const files = storeSignedFiles(journal, withSignatures(this.read(view, revision.number), signatures), at);
    journal.append({
      type: 'report.signed',
      run: view.id,
      actor: `person/${id}`,
      data: {
        number: revision.number,
        ...said,
        vkey: person.vkey,
        note: { sha256: blob.sha256, size: blob.size },
        files,
      },
    });
    return this.status(view);
  }

  /** Returns the latest revision if it is current. Otherwise creates a checkpoint and freezes a new revision. */
  #revisionToSign(view: RunView): ReportRevision {
    const { reader: journal, clock } = this.#record;
    journal.checkIndex();
    const current = readReportedRun(this.#record, view).history.revisions.findLast((revision) => revision.current);
    if (current !== undefined) return current;
    journal.checkpoint(`report of run ${view.id}`);
    const draft = draftReport(this.#record, readReportedRun(this.#record, view));
    const at = new Date(clock.now()).toISOString();
    const { number } = draft.approval.revision;
    const { sha256, size } = journal.blobs.put(
      bytesToSign({ ...draft, approval: { ...draft.approval, revision: { number, issued_at: at } } }),
    );
    journal.append({
      type: 'report.issued',
      run: view.id,
      actor: 'engine',
      data: { number, at, report: { sha256, size } },
    });
    return { number, sha256, issued_at: at, signatures: [], files: [], current: true };
  }
}

/** The operator of a run can never be recorded as its witness. */
function refuseSameWitness({ people = [] }: ReportFacts, { operators }: ReportedRun, enrolled: People): void {
  const both = people.find(
    ({ name, part }) =>
      part === 'witness' &&
      (operators.includes(enrolled.idOf(name)) ||
        people.some((other) => other.part === 'operator' && nameKey(other.name) === nameKey(name))),
  );
  if (both !== undefined)
    throw new EngineError('refused', `${both.name} was the operator of this run and cannot also be a witness.`, {
      hint: 'Specify a person who observed the run.',
    });
}

/** Returns the error that prevents this person from signing in this role, or null if they can sign. */
function signRefusal(run: ReportedRun, person: EnrolledPerson | null, role: string): EngineError | null {
  const { view, history } = run;
  const roles = rolesOf(run);
  if (view.finished_at === null) return notEndedRefusal(view);
  if (!roles.includes(role))
    return new EngineError('refused', `Role ${role} cannot sign this report.`, {
      hint: `Valid roles: ${roles.join(', ')}.`,
    });
  if (person === null)
    return new EngineError('not-found', 'No person is registered with that ID.', {
      hint: 'To list registered people, run: blackstart people list',
    });
  const revoked = revokedRefusal(person);
  if (revoked !== null) return revoked;
  const signatures = history.revisions.findLast(({ current }) => current)?.signatures ?? [];
  const before = signatures.find((signature) => signature.person === person.id);
  if (before !== undefined)
    return new EngineError('refused', `${person.name} has already signed this revision as ${before.role}.`, {
      hint: 'Ask another person to sign.',
    });
  if (signatures.some((signature) => signature.role === role))
    return new EngineError('refused', `Another ${role} has already signed this revision.`, {
      hint: 'Sign in a different role.',
    });
  return roleRefusal(run, person, role);
}

function roleRefusal(
  { events, view, operators }: ReportedRun,
  { id, name, roles }: EnrolledPerson,
  role: string,
): EngineError | null {
  const { executors } = readRunFacts(events, () => null);
  // A rehearsal can start without a named operator. In that case, any registered operator can claim the role by signing.
  if (role === 'operator' && operators.length === 0)
    return roles.includes('operator')
      ? null
      : new EngineError('refused', `${name} is not registered as an operator, and the audit log does not name one.`, {
          hint: 'Add the operator, then have them sign.',
        });
  if (role === 'operator')
    return operators.includes(id)
      ? null
      : new EngineError('refused', `${name} was not the operator of ${view.id}.`, {
          hint: `The operator was ${operators.join(', ')}.`,
        });
  if (operators.includes(id) || [...executors.values()].includes(name))
    return new EngineError('refused', `${name} was the operator of this run and cannot also sign as ${role}.`, {
      hint: 'Ask another person to sign.',
    });
  if (roles.includes(role) || (ROLE_ALIASES[role] ?? []).some((other) => roles.includes(other))) return null;
  return new EngineError('refused', `${name} is registered as ${roles.join(', ')}, not as ${role}.`, {
    hint: `Ask a person who is registered as ${role}, or add a new person with that role.`,
  });
}

function rolesOf({ runbook }: ReportedRun): string[] {
  const also = Object.entries(runbook.front.roles ?? {}).flatMap(([role, { signs }]) => (signs === true ? [role] : []));
  return [...new Set([...STANDARD_SIGNER_ROLES, ...also])];
}

export function readReportStatus(
  record: ReportRecord,
  of: RunView,
  people: ReadonlyMap<string, EnrolledPerson>,
): ReportStatus {
  const run = readReportedRun(record, of);
  const { view, history } = run;
  const issued = history.revisions.at(-1) ?? null;
  const signatures = issued?.current === true ? issued.signatures : [];
  return {
    run: view.id,
    over: view.finished_at !== null,
    issued: issued === null ? null : { ...toRevisionSignatures(issued), current: issued.current },
    earlier: history.revisions.slice(0, -1).map(toRevisionSignatures),
    roles: rolesOf(run)
      .filter((role) => !OTHER_NAMES.includes(role) || signatures.some((one) => one.role === role))
      .map((role) => ({
        role,
        title: signerTitle(role, view.mode),
        signed: signatures.find((signature) => signature.role === role)?.name ?? null,
        may: [...people.values()]
          .filter((person) => signRefusal(run, person, role) === null)
          .toSorted((a, b) => Number(b.id === view.operator?.id) - Number(a.id === view.operator?.id))
          .map(({ id, name }) => ({ id, name })),
      })),
    open: view.mode === 'tabletop' ? [] : openFields(run),
    ...(view.mode === 'tabletop' && { unassigned: listUnassigned(record, run) }),
  };
}

/** Lists the fields that would show as "not recorded" and can be filled in manually. Tabletop reports have none. */
function openFields({ history, runbook, events }: ReportedRun): string[] {
  const known: Partial<Record<keyof ReportFacts, boolean>> = {
    type: true,
    severity: true,
    quarter: true,
    segregation: true,
    exclusions: true,
    reconciliation: true,
    people: true,
    verdict_by: true,
    findings: true,
    author: true,
    next_due: (runbook.front.drills ?? []).some(({ every }) => every !== undefined),
    declared_by: readRunFacts(events, () => null).created.declaredBy !== null,
    deactivated_at: true,
    deactivated_by: true,
    data_classes: (runbook.front.targets?.classes ?? []).length > 0,
  };
  return REPORT_FACT_NAMES.filter((name) => history.facts[name] === undefined && known[name] !== true).map(
    (name) => REPORT_FACT_FIELDS[name],
  );
}

export function notEndedRefusal({ id, state }: RunView): EngineError {
  return new EngineError('refused', `The report cannot be signed yet: run ${id} is ${state}.`, {
    hint: 'End the run first.',
  });
}
