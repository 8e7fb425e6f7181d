/** A fault in a compressed file. The caller adds the description of the file. */
export class ContentFault extends Error {
  override readonly name = 'ContentFault';
  readonly kind: 'cut-off' | 'damaged' | 'empty' | 'followed';

  /** @param kind `followed` means that there is trailing garbage after the compressed data. */
  constructor(kind: ContentFault['kind'], message = '') {
    super(message);
    this.kind = kind;
  }
}
