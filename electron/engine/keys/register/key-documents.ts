/** Renders the exportable escrow documents: custodian cards, fingerprints and verification records. */
import { EngineError } from '../../../contract/errors.ts';
import type { Paper } from '../../base/document/paper.ts';
import { custodianCards } from './card.ts';
import { formatCommitmentsFile } from './commitments-file.ts';
import { renderVerificationReport, type VerificationFormat, verificationReportPaper } from './verification-report.ts';
import { currentGeneration } from './register-state.ts';
import {
  requireKey,
  readVerificationRecord,
  requireKeyVersion,
  viewKeyRegister,
  type KeyRegisterHost,
} from './register.ts';
import { expectedShareLength } from './share-length.ts';
import { keyView } from './view-register.ts';
import type { VerificationRecord, VerificationRow } from '../../../contract/key-register.ts';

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
export function renderKeyDocument(
  host: KeyRegisterHost,
  what: 'card' | 'commitments' | 'record' | 'report',
  which: DocumentSelection,
  toHtml: (paper: Paper) => string,
): string {
  switch (what) {
    case 'card':
      return toHtml(custodianCardsPaper(host, { ...which, key: needed(which.key, 'a key') }));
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

export function verificationPaper(host: KeyRegisterHost, id: string): Paper {
  return verificationReportPaper(...readSignedRecord(host, id));
}

function readSignedRecord(host: KeyRegisterHost, id: string): [VerificationRecord, VerificationRow['signatures']] {
  const record = readVerificationRecord(host.registerState(), host.journal, id);
  const row = viewKeyRegister(host.registerState(), host.journal, host.clock.now()).history.find(
    (one) => one.id === record.id,
  );
  return [record, row?.signatures ?? []];
}

/** Renders the card for one share, or for every share that has a commitment. */
export function custodianCardsPaper(
  host: KeyRegisterHost,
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
