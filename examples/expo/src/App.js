import { followApp } from "@chatnode/client/native";
import { ChatProvider, useConnection } from "@chatnode/client/react/hooks";
import NetInfo from "@react-native-community/netinfo";
import { useEffect, useState } from "react";
import { AppState, KeyboardAvoidingView } from "react-native";
import { initialWindowMetrics, SafeAreaProvider, SafeAreaView } from "react-native-safe-area-context";
import { followPushToken, leave, resume } from "./account.js";
import { Conversation } from "./Conversation.js";
import { Inbox } from "./Inbox.js";
import { Notice, styles } from "./parts.js";
import { SignIn } from "./SignIn.js";

/** @typedef {import("./account.js").Account} Account */

export function App() {
  const [account, setAccount] = useState(/** @type {Account | "loading" | undefined} */ ("loading"));
  useEffect(() => void resume().then(setAccount, () => setAccount(undefined)), []);
  const signOut = (/** @type {Account} */ old) => {
    setAccount("loading");
    leave(old).catch(console.warn).finally(() => setAccount(undefined));
  };
  return (
    <SafeAreaProvider initialMetrics={initialWindowMetrics}>
      <SafeAreaView style={styles.screen}>
        <KeyboardAvoidingView style={styles.grow} behavior="padding">
          {!account && <SignIn onSignIn={setAccount} />}
          {typeof account === "object" && <Chat account={account} onSignOut={() => signOut(account)} />}
        </KeyboardAvoidingView>
      </SafeAreaView>
    </SafeAreaProvider>
  );
}

/** @param {{ account: Account, onSignOut(): void }} props */
function Chat({ account, onSignOut }) {
  const [conv, setConv] = useState("");
  const [pushError, setPushError] = useState(/** @type {Error | undefined} */ (undefined));
  useEffect(() => followApp(account.chat, AppState, NetInfo), [account]);
  useEffect(() => followPushToken(account, setPushError), [account]);
  return (
    <ChatProvider client={account.chat}>
      <Connection />
      {!conv && <Notice text={pushError && `Notifications are off: ${pushError.message}`} />}
      {conv ? <Conversation key={conv} conv={conv} onBack={() => setConv("")} /> : <Inbox onOpen={setConv} onSignOut={onSignOut} />}
    </ChatProvider>
  );
}

function Connection() {
  const { phase, error } = useConnection();
  if (phase === "stopped") return <Notice text={`Disconnected: ${error?.message}. Sign out, and sign in again.`} />;
  return <Notice text={phase === "connecting" ? "Connecting…" : ""} />;
}
