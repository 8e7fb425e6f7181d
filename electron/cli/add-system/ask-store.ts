/** Asks for the settings of an object store, each only when it turns out to be missing. */
import { EngineError } from '../../contract/errors.ts';
import { InconclusiveError } from '../../engine/backups/core/outcome.ts';
import { isS3Address } from '../../engine/backups/sources/s3/s3-address.ts';
import type { Dialog } from '../prove/dialog.ts';
import type { ServerDraft } from './draft.ts';

const endpointProblem = (text: string): string | null =>
  text === '' || /^https?:\/\/[^\s/@]+(?:\/\S*)?$/u.test(text) ? null : 'Enter a URL such as https://s3.example.com.';

const isUntrusted = (thrown: unknown): boolean =>
  thrown instanceof EngineError && thrown.cause instanceof InconclusiveError && thrown.cause.reason === 'tls';

/** @param search Searches the location with the draft's current settings. */
export async function withStoreSettings(dialog: Dialog, draft: ServerDraft, at: string, search: () => Promise<void>) {
  if (!isS3Address(at)) return search();
  const { store } = draft;
  const { env } = dialog.session.io;
  const asked = (label: string): Promise<string> => dialog.askValue(`${label} (Enter to skip)`, '', () => null);
  // An s3:// URL does not identify the provider, so no request is sent before the endpoint is known.
  if ((draft.givenEndpoint ?? env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']) === undefined) {
    const label = store.endpoint === undefined ? 'S3 endpoint (Enter for AWS)' : 'S3 endpoint ("-" for AWS)';
    store.endpoint = await dialog.askValue(label, store.endpoint ?? '', endpointProblem);
    if (store.endpoint === '') delete store.endpoint;
  }
  for (;;) {
    const failures: unknown[] = [];
    await search().catch((thrown: unknown) => failures.push(thrown));
    const locked = draft.proposal.backups.find(({ source, needs }) => source.at === at && needs === 'store-keys');
    const field = failures.some(isUntrusted) ? 'ca' : locked === undefined ? null : 'credentials';
    if (field !== null)
      dialog.say(
        field === 'ca'
          ? 'The certificate of the object store is not trusted.'
          : 'The object store requires access keys.',
      );
    const typed = field && (await asked(field === 'ca' ? 'CA certificate file' : 'Credentials file or AWS profile'));
    if (field === null || !typed) {
      if (failures.length > 0) throw failures[0];
      return;
    }
    store[field] = field === 'ca' || /^~|\//u.test(typed) ? dialog.session.typedPath(typed) : typed;
  }
}
