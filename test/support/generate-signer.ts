/** A signer with a new random key. */
import { generateSeed, type Signer, signerFromSeed } from '../../electron/engine/base/signed-note/note.ts';

export function generateSigner(name: string): Signer {
  return signerFromSeed(name, generateSeed());
}
