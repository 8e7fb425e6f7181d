/** Renders the exportable escrow documents: custodian cards, the calendar, public hashes and verification records. */
import { createHash } from 'node:crypto';
import ical, { ICalAlarmType, ICalCalendarMethod } from 'ical-generator';
import { EngineError } from '../../../contract/errors.ts';
import type { Paper } from '../../base/document/paper.ts';
import { custodianCards } from './card.ts';
import { formatCommitmentsFile } from './commitments-file.ts';
import { renderVerificationReport, type VerificationFormat, verificationReportPaper } from './escrow-report.ts';
import { currentGeneration } from './register-state.ts';
import {
  requireKey,
  readVerificationRecord,
  requireKeyVersion,
  viewEscrowRegister,
  type EscrowRegisterHost,
} from './register.ts';
import { expectedShareLength } from './share-length.ts';
import { keyView } from './view-register.ts';
import type { DueVerification, VerificationRecord, VerificationRow } from '../../../contract/escrow-register.ts';
import { formatCalendar } from '../../base/files/calendar-text.ts';
import { DAY_S } from '../../../contract/wording.ts';

/** Reminders fire one week before the due date. */
const NOTICE_S = 7 * DAY_S;

/**
 * Creates an all-day event for each due verification, with only dates and names. Event IDs are stable, so importing a
 * later export updates the events.
 */
export function escrowCalendar(due: readonly DueVerification[], now: number): string {
  const calendar = ical({
    name: 'Blackstart escrow',
    prodId: { company: 'Blackstart', product: 'escrow', language: 'EN' },
    method: ICalCalendarMethod.PUBLISH,
  });
  for (const { key, version, x, level, what, at } of due) {
    const event = calendar.createEvent({
      id: `${createHash('sha256')
        .update(`${key}\n${version}\n${x ?? ''}\n${level}`)
        .digest('hex')
        .slice(0, 32)}@blackstart`,
      start: new Date(at),
      allDay: true,
      stamp: new Date(now),
      summary: `${key}: ${what}`,
      description: `Level ${level} verification. Blackstart runs it offline and never displays the key.`,
    });
    event.createAlarm({ type: ICalAlarmType.display, trigger: NOTICE_S });
  }
  return formatCalendar(calendar);
}

interface DocumentSelection {
  key?: string | undefined;
  version?: number | undefined;
  x?: number | undefined;
  id?: string | undefined;
  /** Report format. Defaults to html. */
  format?: VerificationFormat | undefined;
}

/**
 * Returns the contents of the requested document.
 * @param toHtml renders and signs a page
 * @throws EngineError `not-found`, or `usage` if a required ID is missing
 */
export function renderEscrowDocument(
  host: EscrowRegisterHost,
  what: 'card' | 'calendar' | 'commitments' | 'record' | 'report',
  which: DocumentSelection,
  toHtml: (paper: Paper) => string,
): string {
  switch (what) {
    case 'card':
      return toHtml(custodianCardsPaper(host, { ...which, key: needed(which.key, 'a key') }));
    case 'calendar':
      return calendarOf(host, which.key);
    case 'commitments': {
      const key = requireKey(host.registerState(), needed(which.key, 'a key'));
      return host.journal.sign(formatCommitmentsFile(key, requireKeyVersion(key, which.version), host.clock.now()));
    }
    case 'record':
      return `${JSON.stringify(readVerificationRecord(host.registerState(), host.journal, needed(which.id, 'a verification')), null, 2)}\n`;
    case 'report': {
      const id = needed(which.id, 'a verification');
      const format = which.format ?? 'html';
      return format === 'html'
        ? toHtml(verificationPaper(host, id))
        : renderVerificationReport(...readSignedRecord(host, id), format);
    }
  }
}

function needed(value: string | undefined, what: string): string {
  if (value === undefined)
    throw new EngineError('usage', `The ID of ${what} is required.`, { hint: 'Specify the ID.' });
  return value;
}

export function verificationPaper(host: EscrowRegisterHost, id: string): Paper {
  return verificationReportPaper(...readSignedRecord(host, id));
}

function readSignedRecord(host: EscrowRegisterHost, id: string): [VerificationRecord, VerificationRow['signatures']] {
  const record = readVerificationRecord(host.registerState(), host.journal, id);
  const row = viewEscrowRegister(host.registerState(), host.journal, host.clock.now()).history.find(
    (one) => one.id === record.id,
  );
  return [record, row?.signatures ?? []];
}

function calendarOf(host: EscrowRegisterHost, only: string | undefined): string {
  const now = host.clock.now();
  const registerState = host.registerState();
  const keys = only === undefined ? [...registerState.keys.values()] : [requireKey(registerState, only)];
  return escrowCalendar(
    keys.flatMap((key) => keyView(registerState, key, now).due),
    now,
  );
}

/** Renders the card for one share, or for every share that has a commitment. */
export function custodianCardsPaper(
  host: EscrowRegisterHost,
  { key: id, version: number, x }: { key: string; version?: number | undefined; x?: number | undefined },
): Paper {
  const registerState = host.registerState();
  const key = requireKey(registerState, id);
  const version = requireKeyVersion(key, number);
  const view = keyView(registerState, key, host.clock.now());
  const shown = view.versions.find((one) => one.version === version.version);
  const shares = (shown?.shares ?? []).filter((share) => x === undefined || share.x === x);
  if (shown === undefined || shares.length === 0)
    throw new EngineError(
      'not-found',
      x === undefined ? `Key ${id} has no shares to create cards for.` : `Key ${id} has no share ${x}.`,
      { hint: 'To list keys and their shares, run: blackstart keys status' },
    );
  const { enrolled } = currentGeneration(version);
  const characters = expectedShareLength(enrolled);
  return custodianCards(view, shown, shares, characters === null ? null : Math.ceil(characters / 4));
}
