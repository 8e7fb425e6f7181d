/** Shows a report exactly as it is saved and printed, with scripts disabled. */
import { FileText } from 'lucide-react';
import { useState, type ReactNode, type RefObject } from 'react';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { Button } from '../components/Buttons.tsx';
import { ErrorMessage } from '../components/ErrorMessage.tsx';
import { MoreMenu } from '../components/MoreMenu.tsx';
import { SavedNotice } from '../components/StatusLabels.tsx';
import { useAction, useEngine, type Query } from '../engine-context.ts';
import { Page } from './Page.tsx';
import { REPORT_PAGE } from './texts.ts';

interface ReportPageProps<F extends string> {
  /** Subject of the report, or null until it has loaded. */
  title: string | null;
  /** File name without the extension. */
  name: string;
  report: Query<{ html: string }>;
  /** Format labels, keyed by file extension. */
  formats: Readonly<Record<F, string>>;
  write(format: F, path: string): Promise<{ path: string }>;
  badges?: ReactNode;
  primary: ReactNode;
  error?: ErrorEnvelope | null;
  saved?: string | undefined;
  sheet?: RefObject<HTMLIFrameElement | null>;
  /** Content shown next to the report. */
  children?: ReactNode;
}

export function ReportPage<F extends string>({
  title,
  name,
  report,
  formats,
  write,
  badges,
  primary,
  error = null,
  saved,
  sheet,
  children,
}: ReportPageProps<F>) {
  const { dialogs } = useEngine();
  const [written, setWritten] = useState<string | null>(null);
  const html = report.result?.html ?? null;
  const save = useAction(async (format: F) => {
    const path = await dialogs.chooseSave({
      title: REPORT_PAGE.saveTitle(formats[format]),
      name: `${name}.${format}`,
      kinds: [{ name: formats[format], extensions: [format] }],
    });
    if (path !== null) setWritten((await write(format, path)).path);
  });
  const pdf = useAction(async () => {
    if (html !== null) setWritten((await dialogs.savePage({ html, name: `${name}.pdf` })) ?? null);
  });
  const fault = report.error ?? save.error ?? pdf.error ?? error;
  const done = saved ?? written;
  const endings: F[] = [];
  for (const format in formats) endings.push(format);
  return (
    <Page className="reportpage">
      <div className="tools">
        <h1 className="cut">{REPORT_PAGE.title(title)}</h1>
        {badges}
        <span className="grow" />
        <MoreMenu
          below
          label={REPORT_PAGE.saveAs}
          items={endings.map((format) => ({
            id: format,
            label: `${formats[format]}…`,
            run: () => save.run(format),
          }))}
        />
        <Button tall onPress={pdf.run}>
          <FileText size={16} strokeWidth={1.75} aria-hidden="true" />
          {REPORT_PAGE.pdf}
        </Button>
        {/* Rendered only after loading, so that an extra Enter cannot skip past an unseen report. */}
        {(html !== null || report.error !== null) && primary}
      </div>
      {(fault !== null || done !== null) && (
        <div className="toolnote">
          <ErrorMessage error={fault} />
          <SavedNotice path={done} />
        </div>
      )}
      <div className="deskrow">
        <div className="desk">
          {html === null ? (
            <p className="t2">{report.error === null ? REPORT_PAGE.preparing : ''}</p>
          ) : (
            <iframe ref={sheet} className="sheet" title={REPORT_PAGE.report} sandbox="" srcDoc={html} />
          )}
        </div>
        {children}
      </div>
    </Page>
  );
}
