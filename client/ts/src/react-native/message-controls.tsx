import { useState, type ReactElement } from "react";
import { ScrollView, StyleSheet, View } from "react-native";
import { pollOptionLengthMax, totalVotes } from "../messages/controls.js";
import { useFormat } from "../react/settings.js";
import { useControls, usePollForm, type ControlsProps, type NewPollProps } from "../react/use-controls.js";
import { Confirmation } from "./confirmation.js";
import { Field, Label, layout, Notice, SubmitButton, TextButton, toggled, Touchable } from "./controls.js";
import { Icon } from "./icon.js";
import { Sheet } from "./screen.js";
import { useColors } from "./theme.js";

/** The buttons of a message, if the user may reply to it. */
export function MessageButtons({ conv, message }: ControlsProps): ReactElement | null {
  const format = useFormat();
  const colors = useColors();
  const { click, clicked, sending } = useControls(conv, message);
  if (!click) return null;
  return (
    <>
      <View style={layout.wrap}>
        {message.buttons?.map((button) => {
          const primary = button.style === "primary";
          const color = primary ? "onAccent" : button.style === "danger" ? "danger" : "text";
          const style = [layout.row, styles.choice, { backgroundColor: primary ? colors.accent : colors.background, borderColor: colors.border }];
          return (
            <Touchable key={button.value} aria-label={button.label} style={style} onPress={() => click(button)}>
              {button.value === clicked && <Icon icon="check" color={colors[color]} />}
              <Label bold color={color} style={styles.shrinks}>{button.label}</Label>
            </Touchable>
          );
        })}
      </View>
      <Label size="small" color="muted">{format.text(sending ? "sending" : "choiceIsPublic")}</Label>
    </>
  );
}

/** The options of a poll, with their votes. */
export function PollOptions({ conv, message }: ControlsProps): ReactElement | null {
  const format = useFormat();
  const colors = useColors();
  const { poll, vote, close, error } = useControls(conv, message);
  const [closing, setClosing] = useState<typeof close>(); // kept, because the poll may be closed before the response arrives
  const done = () => setClosing(undefined);
  if (!poll) return null;
  const total = totalVotes(poll);
  const state = format.text(poll.closed ? "pollClosed" : poll.multiple ? "pollChooseAny" : "pollChooseOne");
  return (
    <>
      {poll.options.map((option) => (
        <Touchable
          key={option.reaction} aria-label={`${option.text}, ${format.text("pollVotes", { count: option.votes })}`} {...toggled(option.own)}
          aria-disabled={!vote} style={[layout.row, styles.choice, { backgroundColor: colors.background, borderColor: colors.border }]}
          onPress={() => vote?.(option)}
        >
          <Mark on={option.own} square={poll.multiple} />
          <Label style={layout.fill}>{option.text}</Label>
          <Label bold>{format.number(option.votes)}</Label>
          <View style={[styles.bar, { width: `${(100 * option.votes) / (total || 1)}%`, backgroundColor: colors.accent }]} />
        </Touchable>
      ))}
      <Label size="small" color="muted">{[state, format.text("pollVotes", { count: total }), format.text("pollNotAnonymous")].join(" · ")}</Label>
      {close && <TextButton label={format.text("closePoll")} onPress={() => setClosing(() => close)} />}
      {error && <Label role="alert" size="small" color="danger">{format.error(error)}</Label>}
      {closing && (
        <Sheet title={format.text("closePoll")} onClose={done}>
          <Confirmation text={format.text("closePollWarning")} action={format.text("closePoll")} request={closing} onDone={done} />
        </Sheet>
      )}
    </>
  );
}

/** A sheet that creates a poll. */
export function NewPoll({ conv, root, onClose }: NewPollProps): ReactElement {
  const format = useFormat();
  const { question, setQuestion, options, setOption, multiple, setMultiple, send } = usePollForm(conv, root);
  const submit = () => {
    send?.();
    onClose();
  };
  return (
    <Sheet title={format.text("newPoll")} onClose={onClose}>
      <ScrollView keyboardShouldPersistTaps="handled">
        <Field label={format.text("pollQuestion")} value={question} onChangeText={setQuestion} />
        {options.map((text, i) => (
          <Field
            key={i} label={format.text("pollOption", { number: i + 1 })} value={text} maxLength={pollOptionLengthMax}
            onChangeText={(next) => setOption(i, next)}
          />
        ))}
        <Touchable aria-label={format.text("pollMultiple")} {...toggled(multiple)} style={layout.item} onPress={() => setMultiple(!multiple)}>
          <Mark on={multiple} square /><Label style={layout.fill}>{format.text("pollMultiple")}</Label>
        </Touchable>
        <Notice text={format.text("pollNotAnonymous")} />
      </ScrollView>
      <SubmitButton label={format.text("send")} disabled={!send} onPress={submit} />
    </Sheet>
  );
}

function Mark({ on, square }: { on: boolean; square: boolean }): ReactElement {
  const { accent, muted } = useColors();
  return <View style={{ width: 18, height: 18, borderRadius: square ? 4 : 9, borderWidth: on ? 6 : 1, borderColor: on ? accent : muted }} />;
}

const styles = /* @__PURE__ */ StyleSheet.create({
  choice: { minHeight: 44, maxWidth: "100%", paddingHorizontal: 12, paddingVertical: 6, borderWidth: 1, borderRadius: 10, overflow: "hidden" },
  shrinks: { flexShrink: 1 },
  bar: { position: "absolute", start: 0, bottom: 0, height: 3 },
});
