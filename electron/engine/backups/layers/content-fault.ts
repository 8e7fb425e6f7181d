/** A fault in a compressed file. The caller adds the description of the file. */
export class ContentFault extends Error {
  override readonly name = 'ContentFault';
  readonly kind: 'cut-off' | 'damaged' | 'empty' | 'followed' | 'rejected';

  /**
   * @param kind `followed` means that there is trailing garbage after the compressed data. `rejected` means that a
   * checksum or the decryption of the whole file has failed.
   */
  constructor(kind: ContentFault['kind'], message = '') {
    super(message);
    this.kind = kind;
  }
}
