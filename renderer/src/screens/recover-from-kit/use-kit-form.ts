/** Imports the kit, sets up the operator and opens the kit. After a failure, it resumes with the part that failed. */
import { useRef, useState } from 'react';
import type { KitLabel } from '../../../../electron/contract/kit-import.ts';
import type { OpenedKit } from '../../../../electron/contract/kit.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { usePassphrase } from '../../components/Fields.tsx';
import { firstMissing } from '../../components/FormDialog.tsx';
import { useYourName } from '../../components/NameField.tsx';
import { useNewPassphrase } from '../../components/NewPassphrase.tsx';
import { FORM } from '../../components/texts.ts';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { useEngine } from '../../engine-context.ts';
import { wipeSheets } from '../keys/sheet/entered-sheets.ts';
import { useHeldSheets } from '../keys/sheet/SheetQuorum.tsx';
import type { StartPreset } from '../start/start-preset.ts';
import { useSigner } from './Signer.tsx';
import { NEEDS } from './texts.ts';

export type KitLock = Pick<KitLabel, 'is_locked' | 'opened_by'>;

/** @param label Null for the kit that is already imported. */
export function useKitForm(label: KitLabel | null, { opened_by: key }: KitLock) {
  const { client } = useEngine();
  const sheets = useHeldSheets();
  const wholeKey = usePassphrase();
  const signer = useSigner(label, sheets);
  const store = useCredentialFile();
  const [by, setBy] = useYourName();
  const [older, setOlder] = useState('');
  const passphrase = useNewPassphrase();
  const [imported, setImported] = useState<MethodResult<'kit.import'> | null>(null);
  const [isSignedIn, setSignedIn] = useState(false);
  const login = useRef<ReturnType<StartPreset['takeLogin']>>(null);
  const needsImport = label !== null && imported === null;
  const plan = signer.preview.result;

  const importKit = async (): Promise<MethodResult<'kit.import'> | null> => {
    if (!needsImport || signer.source === null) return imported;
    const result = await client.call('kit.import', { ...signer.source, by, older });
    setImported(result);
    return result;
  };
  const signIn = async (): Promise<boolean> => {
    const bytes = passphrase.take();
    if (bytes === null) return false;
    const text = new TextDecoder().decode(bytes);
    bytes.fill(0);
    const { id } = await client.call('people.set-up', { name: by, passphrase: text });
    login.current = { person: id, passphrase: text };
    setSignedIn(true);
    return true;
  };
  /** Call it after the import, which may enroll this person. Returns null if a passphrase must be entered again. */
  const openKit = async (): Promise<OpenedKit | null> => {
    if (!(isSignedIn || (await signIn())) || !(await store.open())) return null;
    // The sheets stay held, so that one bad sheet does not make the user type all of them again.
    const shares = sheets.copy();
    const whole = new TextEncoder().encode(wholeKey.take());
    try {
      return await client.call('kit.open', { by, brought: key === null ? { whole } : { shares } });
    } finally {
      wipeSheets(shares);
      whole.fill(0);
    }
  };
  const takeLogin: StartPreset['takeLogin'] = () => {
    const taken = login.current;
    login.current = null;
    return taken;
  };

  const missingToImport = needsImport
    ? firstMissing(
        [signer.source !== null, NEEDS.signer],
        [plan !== null, NEEDS.kit(signer.preview.error !== null)],
        [plan === null || plan.room.free >= plan.room.needed, NEEDS.space],
        [plan?.older == null || older, NEEDS.reason],
        [by, FORM.needName],
      )
    : undefined;
  const lacking = (key?.threshold ?? 0) - sheets.labels.length;
  const missingToOpen =
    firstMissing([lacking <= 0, NEEDS.sheets(lacking)], [key !== null || wholeKey.isTyped, NEEDS.key]) ??
    missingToImport ??
    firstMissing([by, FORM.needName], [isSignedIn || passphrase.isComplete, NEEDS.passphrase]);
  return {
    sheets,
    wholeKey,
    signer,
    passphrase,
    name: { value: by, onChange: setBy },
    reason: { value: older, onChange: setOlder },
    dialog: store.dialog,
    imported,
    needsImport,
    isSignedIn,
    missingToImport,
    missingToOpen,
    importKit,
    openKit,
    takeLogin,
  };
}
