/**
 * Previews a verification report or custodian cards exactly as they will be printed. Scripts are disabled in the
 * preview.
 */
import { useState } from 'react';
import type { ErrorEnvelope } from '../../../../../electron/contract/errors.ts';
import { Button } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { SavedNotice } from '../../../components/StatusLabels.tsx';
import { CONTROLS } from '../../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import type { VersionDialogProps } from './RegisterDialogs.tsx';
import { FILE_KINDS, SHEET } from './texts.ts';
import '../keys.css';

interface SheetProps {
  title: string;
  html: string | null;
  error: ErrorEnvelope | null;
  name: string;
  data?: { label: string; write(): Promise<string | null> };
  onClose(): void;
}

/** Handles Escape even when nothing has the focus, for example after a click on the preview. */
function EscapeCloses({ onClose }: { onClose(): void }) {
  useShortcuts([{ key: 'Escape', label: SHEET.close, run: onClose }]);
  return null;
}

export function PrintPreviewDialog({ title, html, error, name, data, onClose }: SheetProps) {
  const { dialogs } = useEngine();
  const [written, setWritten] = useState<string | null>(null);
  const pdf = useAction(async () => {
    if (html !== null) setWritten((await dialogs.savePage({ html, name: `${name}.pdf` })) ?? null);
  });
  const save = useAction(async () => {
    if (data !== undefined) setWritten(await data.write());
  });
  return (
    <FormDialog
      wide
      escape={CONTROLS.escapeCloses}
      title={title}
      onClose={onClose}
      id={`print ${name}`}
      label={SHEET.submit}
      missing={html === null ? SHEET.preparing : undefined}
      submit={pdf}
      error={error ?? pdf.error ?? save.error}
      more={
        data !== undefined && (
          <Button tall onPress={save.run}>
            {data.label}
          </Button>
        )
      }
    >
      <EscapeCloses onClose={onClose} />
      <SavedNotice path={written} />
      {html !== null && <iframe className="escrow-sheet" title={title} sandbox="" srcDoc={html} />}
    </FormDialog>
  );
}

/** The file extension selects the format. Any other extension saves the underlying JSON. */
const FORMATS = ['html', 'md', 'csv'] as const;

export function VerificationReportDialog({ id, onClose }: { id: string; onClose(): void }) {
  const { client, dialogs } = useEngine();
  const report = useQuery('escrow.report', { id });
  const write = async (): Promise<string | null> => {
    const path = await dialogs.chooseSave({
      title: SHEET.saveVerificationRecord,
      name: `verification-${id}.json`,
      kinds: FILE_KINDS,
    });
    if (path === null) return null;
    const format = FORMATS.find((one) => path.toLowerCase().endsWith(`.${one}`));
    return (
      await client.call(
        'escrow.write',
        format === undefined ? { what: 'record', id, path } : { what: 'report', id, path, format },
      )
    ).path;
  };
  return (
    <PrintPreviewDialog
      title={SHEET.verificationRecord}
      html={report.result?.html ?? null}
      error={report.error}
      name={`verification-${id}`}
      data={{ label: SHEET.saveAs, write }}
      onClose={onClose}
    />
  );
}

/** @param x the share number, or null for all custodians */
export function CustodianCardDialog({ keyId, x, onClose, ...of }: VersionDialogProps & { x: number | null }) {
  const { version } = of.version;
  const card = useQuery('escrow.card', { key: keyId, version, ...(x === null ? {} : { x }) });
  return (
    <PrintPreviewDialog
      title={SHEET.cards(x === null)}
      html={card.result?.html ?? null}
      error={card.error}
      name={`cards-${keyId}-v${version}${x === null ? '' : `-${x}`}`}
      onClose={onClose}
    />
  );
}
