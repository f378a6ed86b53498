// The scroll view of a message list. FlatList can neither jump to a row of unknown height nor tell reliably which rows are on the screen,
// so this renders all rows of a limited range, and derives their positions from their heights.
import { Component, createRef, type ComponentRef, type ReactElement } from "react";
import { Platform, ScrollView, StyleSheet, View, type NativeScrollEvent } from "react-native";
import type { Position } from "../react/use-row-window.js";
import type { TimelineRow } from "../react/use-rows.js";
import type { ReadingView } from "../reading.js";
import type { Timer } from "../retry.js";

const endSlack = 24; // points
const targetMargin = 48; // points above the row of a jump
const settleAfter = 50; // ms in which the layout and scroll events of one change arrive
const keepPosition = { minIndexForVisible: 1 }; // the first row may lose its date and author when older rows arrive

interface Props {
  label: string;
  rows: readonly TimelineRow[];
  /** Whether the last row is the newest message. */
  atLatest: boolean;
  /** The row to scroll to, whenever this is a new object. */
  target?: { seq: number };
  renderRow(row: TimelineRow): ReactElement;
  onPosition(position: Position): void;
}

/** Stays at the newest message until the user scrolls away, and otherwise keeps the visible rows in place. */
export class Scroller extends Component<Props> {
  readonly #view = createRef<ComponentRef<typeof ScrollView>>();
  readonly #heights = new Map<string, number>();
  #viewport = 0;
  #offset = 0;
  #endOffset = 0; // the largest offset since the list was pinned
  #target = this.props.target;
  #pinned = !this.props.target;
  #settling: Timer;

  override componentDidMount(): void {
    this.#settleSoon();
  }

  override componentDidUpdate(previous: Props): void {
    const { target, rows } = this.props;
    if (target !== previous.target) this.#target = target;
    if (this.#target) this.#pinned = false;
    const keys = new Set(rows.map(({ key }) => key));
    for (const key of this.#heights.keys()) if (!keys.has(key)) this.#heights.delete(key);
    this.#settleSoon();
  }

  override componentWillUnmount(): void {
    clearTimeout(this.#settling);
    this.#settling = undefined;
  }

  /** Scrolls to the end, and stays there. */
  pin(): void {
    this.#target = undefined;
    this.#pinned = true;
    this.#resized();
  }

  /** Returns what is on the screen, or undefined while that is not known. */
  look(): ReadingView | undefined {
    const { rows, atLatest } = this.props;
    const ends = this.#ends();
    if (!ends || this.#target) return undefined;
    const top = this.#top(ends);
    const visible = rows.flatMap(({ seq }, i) => (seq && ends[i]! >= top && ends[i]! <= top + this.#viewport + 1 ? seq : []));
    return { rows: rows.flatMap(({ seq }) => seq ?? []), visible, atEnd: atLatest && this.#pinned };
  }

  /** Returns the lower edge of each row, once all have been laid out. */
  #ends(): number[] | undefined {
    let end = 0;
    const ends = this.props.rows.map(({ key }) => (end += this.#heights.get(key) ?? NaN));
    return this.#viewport && !Number.isNaN(end) ? ends : undefined;
  }

  #top(ends: number[]): number {
    return Math.max(0, Math.min(this.#pinned ? Infinity : this.#offset, (ends.at(-1) ?? 0) - this.#viewport));
  }

  readonly #resized = (): void => {
    if (this.#pinned) this.#view.current?.scrollToEnd({ animated: false });
    this.#settleSoon();
  };

  #scrolled({ contentOffset: { y }, contentSize, layoutMeasurement }: NativeScrollEvent): void {
    const end = contentSize.height - layoutMeasurement.height;
    // New rows and the keyboard also move the end away, but only the user scrolls up.
    if (y < Math.min(end, this.#endOffset) - endSlack) this.#pinned = false;
    this.#endOffset = this.#pinned ? Math.min(end, Math.max(this.#endOffset, y)) : y;
    this.#offset = y;
    this.#settleSoon();
  }

  #settleSoon(): void {
    this.#settling ??= setTimeout(() => this.#settle(), settleAfter);
  }

  #settle(): void {
    this.#settling = undefined;
    const { rows, atLatest } = this.props;
    const [ends, target, viewport] = [this.#ends(), this.#target, this.#viewport];
    if (!ends) return;
    if (target) this.#offset = (ends[rows.findIndex(({ seq = Infinity }) => seq >= target.seq) - 1] ?? 0) - targetMargin;
    this.#target = undefined;
    const top = (this.#offset = this.#top(ends));
    const below = (ends.at(-1) ?? 0) - viewport - top;
    // Browsers keep the visible rows in place too, except at the offset 0.
    if (target || (!top && Platform.OS === "web")) this.#view.current?.scrollTo({ y: top || 1, animated: false });
    this.#pinned ||= atLatest && below <= endSlack;
    const middle = Math.min(rows.length - 1, ends.filter((end) => end < top + viewport / 2).length);
    this.props.onPosition({ pinned: this.#pinned, middle, nearTop: top < 2 * viewport, nearBottom: below < 2 * viewport });
  }

  #measured(key: string | undefined, height: number): void {
    if (key === undefined) this.#viewport = height;
    else this.#heights.set(key, height);
    this.#resized();
  }

  override render(): ReactElement {
    const { label, rows } = this.props;
    // While the list is pinned, rows leave at the top, and compensating for them would look like scrolling up.
    const web: object = { role: "group", "aria-label": label, tabIndex: 0, style: { overflowAnchor: this.#pinned ? "none" : "auto" } };
    return (
      <ScrollView
        ref={this.#view} testID="chatnode-messages" contentContainerStyle={styles.content} {...(Platform.OS === "web" && web)}
        maintainVisibleContentPosition={this.#pinned ? undefined : keepPosition} keyboardShouldPersistTaps="handled" scrollEventThrottle={16}
        onScroll={({ nativeEvent }) => this.#scrolled(nativeEvent)} onContentSizeChange={this.#resized}
        onLayout={({ nativeEvent }) => this.#measured(undefined, nativeEvent.layout.height)}
      >
        {rows.map((row) => (
          <View key={row.key} onLayout={({ nativeEvent }) => this.#measured(row.key, nativeEvent.layout.height)}>{this.props.renderRow(row)}</View>
        ))}
      </ScrollView>
    );
  }
}

const styles = /* @__PURE__ */ StyleSheet.create({ content: { flexGrow: 1, justifyContent: "flex-end" } });
