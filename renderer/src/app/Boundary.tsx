/** Where drawing breaks off: the rest of the window stays, and a notice says that nothing else has stopped. */
import { Component, type ReactNode } from 'react';
import { PrimaryButton } from '../components/Buttons.tsx';
import { Notice } from '../components/StatusLabels.tsx';
import { Page, PageHead } from './Page.tsx';
import { FAILED_SCREEN } from './texts.ts';

interface Broken {
  why: string | null;
}

/** React tells a class alone that drawing its children failed. Give it a `key` by what it shows: another screen starts fresh. */
export class Boundary extends Component<{ children: ReactNode }, Broken> {
  override state: Broken = { why: null };

  static getDerivedStateFromError(thrown: unknown): Broken {
    return { why: thrown instanceof Error ? thrown.message : String(thrown) };
  }

  override render(): ReactNode {
    return this.state.why === null ? (
      this.props.children
    ) : (
      <NotDrawn why={this.state.why} onAgain={() => this.setState({ why: null })} />
    );
  }
}

function NotDrawn({ why, onAgain }: { why: string; onAgain(): void }) {
  return (
    <Page>
      <PageHead {...FAILED_SCREEN.head}>
        <PrimaryButton id="draw-again" label={FAILED_SCREEN.reloadScreen} onPress={onAgain} />
      </PageHead>
      <Notice tone="red">
        <b className="med">{why}</b> {FAILED_SCREEN.advice}
      </Notice>
    </Page>
  );
}
