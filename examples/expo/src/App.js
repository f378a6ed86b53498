import { ExpoChatProvider } from "@chatnode/client/expo";
import { Chat, ChatScreen } from "@chatnode/client/react-native";
import { useEffect, useState } from "react";
import { Button } from "react-native";
import { leave, resume } from "./account.js";
import { SignIn } from "./SignIn.js";

export function App() {
  const [account, setAccount] = useState(/** @type {import("./account.js").Account | "loading" | undefined} */ ("loading"));
  useEffect(() => void resume().then(setAccount, () => setAccount(undefined)), []);
  if (account === "loading") return null;
  if (!account) return <ChatScreen><SignIn onSignIn={setAccount} /></ChatScreen>;
  const signOut = () => leave(account).catch(console.warn).finally(() => setAccount(undefined));
  return (
    <ExpoChatProvider client={account.chat} camera>
      <Chat actions={<Button title="Sign out" aria-label="Sign out" onPress={signOut} />} />
    </ExpoChatProvider>
  );
}
