/**
 * Error boundary. A render error replaces only the affected screen with a notice; the rest of the window keeps working.
 */
import { Component, type ReactNode } from 'react';
import { PrimaryButton } from '../components/Buttons.tsx';
import { Notice } from '../components/StatusLabels.tsx';
import { Page, PageHead } from './Page.tsx';
import { FAILED_SCREEN } from './texts.ts';

interface BoundaryState {
  why: string | null;
}

/** React supports error boundaries only as class components. Key it by route so that navigating clears the error. */
export class Boundary extends Component<{ children: ReactNode }, BoundaryState> {
  override state: BoundaryState = { why: null };

  static getDerivedStateFromError(thrown: unknown): BoundaryState {
    return { why: thrown instanceof Error ? thrown.message : String(thrown) };
  }

  override render(): ReactNode {
    return this.state.why === null ? (
      this.props.children
    ) : (
      <RenderErrorNotice why={this.state.why} onAgain={() => this.setState({ why: null })} />
    );
  }
}

function RenderErrorNotice({ why, onAgain }: { why: string; onAgain(): void }) {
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
