/** Certificates that are exchanged as a signed message without content: .p7b and .p7c of Windows, Java and `openssl crl2pkcs7`. */
import { Certificate, ContentInfo, SignedData } from 'pkijs';

const SIGNED_DATA = '1.2.840.113549.1.7.2';

/** Each in DER, in the order of the file; empty when it is no such message. */
export function certificatesOfPkcs7(bytes: Buffer): Buffer[] {
  try {
    const message = ContentInfo.fromBER(new Uint8Array(bytes).buffer);
    if (message.contentType !== SIGNED_DATA) return [];
    const { certificates = [] } = new SignedData({ schema: message.content });
    return certificates.flatMap((one) =>
      one instanceof Certificate ? [Buffer.from(one.toSchema().toBER(false))] : [],
    );
  } catch {
    return []; // the library throws for what is no such structure
  }
}
