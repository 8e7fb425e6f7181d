/** Reads certificate-only PKCS#7 messages: .p7b and .p7c files from Windows, Java and `openssl crl2pkcs7`. */
import { Certificate, ContentInfo, SignedData } from 'pkijs';

const SIGNED_DATA = '1.2.840.113549.1.7.2';

/** Returns the DER certificates in file order, or an empty list if the input is not a PKCS#7 message. */
export function certificatesOfPkcs7(bytes: Buffer): Buffer[] {
  try {
    const message = ContentInfo.fromBER(new Uint8Array(bytes).buffer);
    if (message.contentType !== SIGNED_DATA) return [];
    const { certificates = [] } = new SignedData({ schema: message.content });
    return certificates.flatMap((one) =>
      one instanceof Certificate ? [Buffer.from(one.toSchema().toBER(false))] : [],
    );
  } catch {
    return []; // The library throws if the input is not PKCS#7.
  }
}
